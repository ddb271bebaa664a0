"""Bills an order in one request at a time: gunicorn --preload --worker-class gevent django_site"""

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.http import HttpRequest, HttpResponse
from django.urls import path

import leasehold

client = leasehold.connect(lazy=True)


@client.locked("order-{order}", wait=30)
def bill(request: HttpRequest, order: int) -> HttpResponse:
    with connection.cursor() as cursor:
        cursor.execute("SELECT %s", [leasehold.current_hold().require()])
        return HttpResponse(f"billed {order} with token {cursor.fetchone()[0]}")


database = {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}
settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["127.0.0.1"], DATABASES={"default": database})
urlpatterns = [path("orders/<int:order>/bill", bill)]
application = get_wsgi_application()
