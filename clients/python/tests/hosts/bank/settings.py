"""Configures three SQLite databases in the working directory. The replica never catches up; one has a twin alias."""

SECRET_KEY = "test"
INSTALLED_APPS = ["bank"]
ROOT_URLCONF = "bank.views"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
DATABASES = {
    alias: {"ENGINE": "django.db.backends.sqlite3", "NAME": alias, "TEST": {"NAME": f"test_{alias}"}}
    for alias in ("default", "replica", "other")
}
DATABASES["twin"] = {**DATABASES["default"], "TEST": {"MIRROR": "default"}}
