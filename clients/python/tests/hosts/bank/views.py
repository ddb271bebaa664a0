"""Serves a locked view inside and outside the transaction of ATOMIC_REQUESTS."""

from django.db import transaction
from django.http import HttpResponse
from django.urls import path

import leasehold

client = leasehold.connect(lazy=True)


@client.locked("account")
def atomic_view(request):
    return HttpResponse()


@transaction.non_atomic_requests
@client.locked("account")
@transaction.atomic
def own_transaction_view(request):
    return HttpResponse()


urlpatterns = [path("atomic", atomic_view), path("own", own_transaction_view)]
