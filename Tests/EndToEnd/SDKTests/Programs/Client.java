import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.regex.Pattern;

/** Client JOB LIBRARY: see SDKCaller.swift. */
public final class Client {
  static final String URL = System.getenv("URL"), KEY = System.getenv("KEY"), APPID = System.getenv("APPID");
  static final Keeper keeper = new Keeper(URL, KEY + "\n", APPID); // as read from a file
  // By default, HttpClient offers an h2c upgrade on every request.
  static HttpClient client;

  static String requestWithURLConnection(String url, String body) throws Exception {
    // This class resends a POST if the connection closes without a response.
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    connection.setDoOutput(body != null);
    if (body != null) connection.getOutputStream().write(body.getBytes(UTF_8));
    if (connection.getResponseCode() != 200) throw new IOException("HTTP " + connection.getResponseCode());
    return new String(connection.getInputStream().readAllBytes(), UTF_8);
  }

  static String request(String url, String body) throws Exception {
    if (client == null) return requestWithURLConnection(url, body);
    var request = HttpRequest.newBuilder(URI.create(url));
    if (url.startsWith(URL + "/token")) request.header("Authorization", "Bearer " + KEY);
    if (body != null) request.POST(HttpRequest.BodyPublishers.ofString(body));
    var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) throw new IOException("HTTP " + response.statusCode() + " " + response.body());
    return response.body();
  }

  /** Sends a body written with single quotes, and returns one field of the response. */
  static String field(String name, String path, String body) throws Exception {
    return field(name, request(URL + path, body == null ? null : body.replace('\'', '"')));
  }

  static String field(String name, String reply) throws Exception {
    var match = Pattern.compile('"' + name + "\":\"?([^\",}]+)").matcher(reply);
    if (!match.find()) throw new IOException(reply);
    return match.group(1);
  }

  static String newCode() throws Exception {
    var user = "{\"appid\":\"" + APPID + "\",\"openid\":\"user\"}";
    // The simulator does not respond to a POST that offers an upgrade.
    return field("code", requestWithURLConnection(System.getenv("WECHAT") + "/simulator/code", user));
  }

  static String logIn() throws Exception {
    var app = "?grant_type=authorization_code&appid=" + APPID + "&secret=" + KEY;
    field("session_key", "/sns/jscode2session" + app + "&js_code=" + newCode(), null);
    var token = field("access_token", "/sns/oauth2/access_token" + app + "&code=" + newCode(), null);
    field("errmsg", "/sns/auth?openid=user&access_token=" + token, null);
    return field("openid", "/sns/userinfo?openid=user&access_token=" + token, null);
  }

  static String step(String job, String content) throws Exception {
    if (job.equals("logins")) return logIn();
    var query = "?grant_type=client_credential&appid=" + APPID + "&secret=" + KEY;
    var first = field("access_token", "/cgi-bin/token" + query, null);
    if (job.equals("messages")) {
      var message = "{'text':{'content':'" + content + "'}}";
      return field("msgid", "/cgi-bin/message/custom/send?access_token=" + first, message);
    }
    var login = "{'grant_type':'client_credential','appid':'" + APPID + "','secret':'" + KEY + "'}";
    field("access_token", "/cgi-bin/stable_token", login);
    var token = client == null ? keeper.token() : field("access_token", "/token?appid=" + APPID, null);
    var probe = request(System.getenv("WECHAT") + "/cgi-bin/getcallbackip?access_token=" + token, null);
    if (probe.contains("ip_list")) return token;
    if (client == null) return keeper.refresh(token);
    return field("access_token", "/token/refresh", "{'appid':'" + APPID + "','access_token':'" + token + "'}");
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments[1].equals("HttpClient")) client = HttpClient.newHttpClient();
    for (int number = 1; !new File(System.getenv("STOP")).exists(); number++) {
      try {
        System.out.println("ok " + step(arguments[0], System.getenv("NAME") + " 消息 " + number));
      } catch (Exception error) {
        System.out.println("error " + error);
      }
      Thread.sleep(Long.parseLong(System.getenv("PAUSE")));
    }
  }
}
