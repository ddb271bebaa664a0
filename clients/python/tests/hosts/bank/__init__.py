"""A Django project whose own test runner runs the tests in cases.py; see test_django.py."""
