"""Repairs the cache of a SQLAlchemy session, so that fenced work reads no entity from before its fence."""
