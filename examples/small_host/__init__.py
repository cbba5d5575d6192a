"""A small host that turns a core into a server, with the standard library alone. Start reading at host.py."""
