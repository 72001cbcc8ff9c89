"""Kinto, as uWSGI loads it."""

import os

from pyramid.paster import get_app

application = get_app(os.environ["KINTO_INI"])
