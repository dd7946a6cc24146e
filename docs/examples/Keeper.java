import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Scanner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gets the access_token of one app from wxkeeper. Thread-safe; needs Java 8 and no libraries. */
public final class Keeper {
  private static final class Cached {
    final String token;
    final long askAgain, keepUntil;

    Cached(String token, long askAgain, long keepUntil) {
      this.token = token;
      this.askAgain = askAgain;
      this.keepUntil = keepUntil;
    }
  }

  private final String url, key, appid;
  private volatile Cached cached = new Cached("", now(), now());
  private UncheckedIOException failure;
  private long failedAt;

  public Keeper(String url, String key, String appid) {
    this.url = url;
    this.key = key.trim();
    this.appid = appid;
  }

  /** The current token, cached for a minute, or up to two hours on any error, even a revoked key. */
  public String token() {
    Cached old = cached;
    if (now() < old.askAgain) return old.token;
    try {
      return ask("/token?appid=" + appid, null, 5);
    } catch (IOException error) {
      if (now() >= old.keepUntil) throw new UncheckedIOException(error);
      cached = new Cached(old.token, now() + 5, old.keepUntil);
      return old.token;
    }
  }

  /** Reports a token that WeChat rejected and returns the one to use instead. */
  public synchronized String refresh(String refused) {
    Cached current = cached;
    if (!refused.equals(current.token) && now() < current.askAgain) return current.token; // another thread was faster
    if (failure != null && now() < failedAt + 2) throw failure; // callers queued behind a failed report share its error
    try {
      return ask("/token/refresh", "{\"appid\":\"" + appid + "\",\"access_token\":\"" + refused + "\"}", 20);
    } catch (IOException error) {
      failure = new UncheckedIOException(error);
      failedAt = now();
      throw failure;
    }
  }

  private String ask(String path, String body, int seconds) throws IOException {
    long asked = now();
    HttpURLConnection http = (HttpURLConnection) URI.create(url + path).toURL().openConnection();
    http.setConnectTimeout(5000);
    http.setReadTimeout(seconds * 1000);
    http.setRequestProperty("Authorization", "Bearer " + key);
    if (body != null) {
      http.setRequestProperty("Content-Type", "application/json");
      http.setDoOutput(true);
      http.getOutputStream().write(body.getBytes(UTF_8));
    }
    try (InputStream stream = http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
      String text = stream == null ? "" : new Scanner(stream, "UTF-8").findWithinHorizon("(?s).*", 0);
      if (http.getResponseCode() != 200) throw new IOException("wxkeeper: " + http.getResponseCode() + ": " + text);
      String token = field("access_token", text);
      long life = Long.parseLong(field("expires_in", text));
      long keepUntil = asked + 7200; // a token that is not renewed can outlast expires_in
      cached = new Cached(token, asked + Math.min(60, life), keepUntil);
      return token;
    }
  }

  /** The response is flat, and tokens contain nothing that JSON escapes. */
  private static String field(String name, String json) throws IOException {
    Matcher match = Pattern.compile('"' + name + "\":\"?([^\",}]+)[\",}]").matcher(json);
    if (!match.find()) throw new IOException("wxkeeper: the response has no " + name);
    return match.group(1);
  }

  private static long now() {
    return System.nanoTime() / 1_000_000_000;
  }
}
