"""Passes the checker's calls to levels.py. You do not need to change this file."""

from calls import serve
from levels import LEVELS

serve(choose=lambda page: {"how": LEVELS[page]})
