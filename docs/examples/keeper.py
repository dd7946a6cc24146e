"""Gets the access_token of one app from wxkeeper. Needs `requests`."""
import threading
import time

import requests


class Keeper:
    def __init__(self, url, key, appid):
        self.url, self.appid = url, appid
        self._headers = {"Authorization": "Bearer " + key.strip()}
        self._refreshing = threading.Lock()
        self._cached = (None, 0, 0)  # token, when to ask again, when to discard it
        self._failed = (None, 0, None)  # the last failed report: token, when to try again, error

    def token(self):
        """The current token, cached for a minute, or up to two hours on any error, even a revoked key."""
        token, ask_again, keep_until = self._cached
        if time.monotonic() < ask_again:
            return token
        try:
            return self._ask("GET", "/token", timeout=5, params={"appid": self.appid})
        except requests.RequestException:
            if time.monotonic() >= keep_until:
                raise
            self._cached = (token, time.monotonic() + 5, keep_until)
            return token

    def refresh(self, refused):
        """Reports a token that WeChat rejected and returns the one to use instead."""
        with self._refreshing:
            token, ask_again, _ = self._cached
            if token != refused and time.monotonic() < ask_again:
                return token  # another thread was faster
            reported, until, error = self._failed
            if reported == refused and time.monotonic() < until:
                raise error  # callers queued behind a failed report share its error
            body = {"appid": self.appid, "access_token": refused}
            try:
                return self._ask("POST", "/token/refresh", timeout=20, json=body)
            except requests.RequestException as error:
                self._failed = (refused, time.monotonic() + 2, error)
                raise

    def _ask(self, method, path, **options):
        asked = time.monotonic()
        response = requests.request(method, self.url + path, headers=self._headers, **options)
        if not response.ok:
            raise requests.HTTPError(f"wxkeeper: {response.status_code}: {response.text}", response=response)
        answer = response.json()
        keep_until = asked + 7200  # a token that is not renewed can outlast expires_in
        self._cached = (answer["access_token"], asked + min(60, answer["expires_in"]), keep_until)
        return answer["access_token"]
