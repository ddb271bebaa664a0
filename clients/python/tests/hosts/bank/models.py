"""Defines the project's tables."""

from django.db import models


class Account(models.Model):
    balance = models.IntegerField(default=0)


class Rate(models.Model):
    percent = models.IntegerField()
