"""The calls of the client, each written once as a coroutine."""
