from urllib.parse import parse_qs, urlsplit

from requests.utils import guess_filename
from werobot import WeRoBot
from werobot.client import Client, ClientException, check_error
from werobot.utils import cached_property

TOKEN_ERRCODES = (40001, 40014, 42001)


class KeeperClient(Client):
    """Gets its token from wxkeeper. Reports a rejected token and retries once, uploads and downloads too."""

    def __init__(self, config, keeper):
        super().__init__(config)
        self.keeper = keeper

    def get_access_token(self):
        return self.keeper.token()

    def request(self, method, url, **kwargs):
        kwargs["params"] = dict(kwargs.get("params") or {"access_token": self.token})
        if kwargs.get("files"):
            kwargs["files"] = {field: in_memory(file, field) for field, file in kwargs["files"].items()}
        try:
            return super().request(method, url, **kwargs)
        except ClientException as error:
            refused = kwargs["params"].get("access_token")
            is_about_token = str(error).startswith(tuple(f"{errcode}:" for errcode in TOKEN_ERRCODES))
            if not refused or not is_about_token:
                raise
            token = self.keeper.refresh(refused)
            if token == refused:
                raise
            kwargs["params"]["access_token"] = token
            return super().request(method, url, **kwargs)

    # These three bypass `request`, and return WeChat's response unread.

    def download_media(self, media_id):
        return self._with_retry(super().download_media, media_id)

    def download_permanent_media(self, media_id):
        return self._with_retry(super().download_permanent_media, media_id)

    def upload_permanent_video(self, title, introduction, video):
        return self._with_retry(super().upload_permanent_video, title, introduction, in_memory(video, "media"))

    def _with_retry(self, send, *arguments):
        """Raises if the token is still rejected, so that the error response is not saved as a file."""
        response = send(*arguments)
        if refuses_token(response):
            refused = token_sent_for(response)
            if self.keeper.refresh(refused) != refused:
                response = send(*arguments)
        if refuses_token(response):
            check_error(response.json())
        return response


class KeeperRobot(WeRoBot):
    def __init__(self, keeper, **options):
        self.keeper = keeper
        super().__init__(app_id=keeper.appid, **options)

    @cached_property
    def client(self):
        return KeeperClient(self.config, self.keeper)


def refuses_token(response):
    """A downloaded file may look like an error, but it comes with a file name."""
    if "Content-Disposition" in response.headers or len(response.content) > 4096:
        return False
    try:
        reply = response.json()
    except ValueError:
        return False
    return isinstance(reply, dict) and reply.get("errcode") in TOKEN_ERRCODES


def token_sent_for(response):
    first = response.history[0] if response.history else response
    return parse_qs(urlsplit(first.url).query)["access_token"][0]


def in_memory(file, field):
    """An entry of `files` that can be sent twice; an open file would be at its end the second time."""
    if not isinstance(file, (tuple, list)):
        file = (guess_filename(file) or field, file)
    name, content, *rest = file
    if hasattr(content, "read"):
        content = content.read()
    return (name, content, *rest)
