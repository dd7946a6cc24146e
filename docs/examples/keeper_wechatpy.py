import threading

from requests.utils import guess_filename
from wechatpy import WeChatClient
from wechatpy.exceptions import WeChatClientException


class KeeperClient(WeChatClient):
    """Gets its token from wxkeeper and reports a rejected one. Keep the default in-memory session."""

    def __init__(self, keeper, **options):
        self.keeper = keeper
        self._sent = threading.local()
        super().__init__(keeper.appid, "none", **options)

    @property
    def access_token(self):
        self._sent.token = self.keeper.token()
        return self._sent.token

    def fetch_access_token(self):
        """wechatpy calls this after 40001, 40014 and 42001, and then retries with the token in its session."""
        refused = getattr(self._sent, "token", None)
        token = self.keeper.refresh(refused) if refused else self.keeper.token()
        if token == refused:  # wechatpy would retry forever
            raise WeChatClientException(40001, "the token is valid; check the appid and the URL", client=self)
        self._sent.token = token
        self.session.set(self.access_token_key, token)
        return {"access_token": token, "expires_in": 60}

    def _request(self, method, url_or_endpoint, **options):
        if options.get("files"):
            options["files"] = {field: in_memory(file, field) for field, file in options["files"].items()}
        return super()._request(method, url_or_endpoint, **options)


def in_memory(file, field):
    """An entry of `files` that can be sent twice; an open file would be at its end the second time."""
    if not isinstance(file, (tuple, list)):
        file = (guess_filename(file) or field, file)
    name, content, *rest = file
    if hasattr(content, "read"):
        content = content.read()
    return (name, content, *rest)
