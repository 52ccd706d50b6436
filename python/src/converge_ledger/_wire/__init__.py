"""The Connect protocol over HTTP/1.1, on blocking sockets or those of asyncio."""
