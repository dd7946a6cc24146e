from werobot import WeRoBot
from werobot.client import Client, ClientException
from werobot.utils import cached_property


class KeeperClient(Client):
    """Gets its token from wxkeeper. Reports a refused token and retries once, except for uploads."""

    def __init__(self, config, keeper):
        super().__init__(config)
        self.keeper = keeper

    def get_access_token(self):
        return self.keeper.token()

    def request(self, method, url, **kwargs):
        kwargs["params"] = dict(kwargs.get("params") or {"access_token": self.token})
        try:
            return super().request(method, url, **kwargs)
        except ClientException as error:
            refused = kwargs["params"].get("access_token")
            if not refused or not str(error).startswith(("40001:", "40014:", "42001:")):
                raise
            token = self.keeper.refresh(refused)
            if token == refused or "files" in kwargs:
                raise
            kwargs["params"]["access_token"] = token
            return super().request(method, url, **kwargs)


class KeeperRobot(WeRoBot):
    def __init__(self, keeper, **options):
        self.keeper = keeper
        super().__init__(app_id=keeper.appid, **options)

    @cached_property
    def client(self):
        return KeeperClient(self.config, self.keeper)
