"""The formats of evidence, and every check of them that needs no Ed25519. Standard library only."""
