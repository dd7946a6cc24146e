import threading

from wechatpy import WeChatClient
from wechatpy.exceptions import WeChatClientException


class KeeperClient(WeChatClient):
    """Gets its token from wxkeeper and reports a refused one. Keep the default in-memory session."""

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
