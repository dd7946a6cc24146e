<?php
// client.php JOB LIBRARY: see SDKCaller.swift.
require __DIR__ . '/../../../../docs/examples/Keeper.php';

foreach (['URL', 'KEY', 'APPID', 'WECHAT', 'NAME', 'STOP', 'PAUSE'] as $name) {
    define($name, getenv($name));
}
define('JOB', $argv[1]);
define('LIBRARY', $argv[2]);
const LOGIN = ['grant_type' => 'client_credential', 'appid' => APPID, 'secret' => KEY];

function request(string $url, ?array $json = null): array
{
    static $curl;
    [$method, $body] = $json ? ['POST', json_encode($json)] : ['GET', ''];
    $headers = strpos($url, URL . '/token') === 0 ? ['Authorization: Bearer ' . KEY] : [];
    if (LIBRARY === 'curl') {
        // Reusing the handle reuses its connection, and libcurl retries if that closes without a response.
        curl_reset($curl ??= curl_init());
        $options = [CURLOPT_URL => $url, CURLOPT_HTTPHEADER => $headers, CURLOPT_RETURNTRANSFER => true];
        curl_setopt_array($curl, $options + ($json ? [CURLOPT_POSTFIELDS => $body] : []));
        [$text, $status] = [curl_exec($curl), curl_getinfo($curl, CURLINFO_RESPONSE_CODE)];
    } else {
        // HTTP/1.0 is the default before PHP 8.
        $http = ['method' => $method, 'header' => $headers, 'content' => $body, 'protocol_version' => 1.0];
        $text = @file_get_contents($url, false, stream_context_create(['http' => $http + ['ignore_errors' => true]]));
        $status = (int) substr($http_response_header[0] ?? '', 9, 3);
    }
    if ($status !== 200) {
        throw new RuntimeException("HTTP $status $text");
    }
    return json_decode($text, true);
}

function field(string $name, string $url, ?array $json = null): string
{
    $reply = request($url, $json);
    if (empty($reply[$name])) {
        throw new RuntimeException(json_encode($reply));
    }
    return $reply[$name];
}

function newCode(): string
{
    return field('code', WECHAT . '/simulator/code', ['appid' => APPID, 'openid' => 'user']);
}

function logIn(): string
{
    $app = http_build_query(['appid' => APPID, 'secret' => KEY, 'grant_type' => 'authorization_code']);
    field('session_key', URL . "/sns/jscode2session?$app&js_code=" . newCode());
    $token = field('access_token', URL . "/sns/oauth2/access_token?$app&code=" . newCode());
    field('errmsg', URL . "/sns/auth?access_token=$token&openid=user");
    return field('openid', URL . "/sns/userinfo?access_token=$token&openid=user");
}

function step(string $content): string
{
    if (JOB === 'logins') {
        return logIn();
    }
    $first = field('access_token', URL . '/cgi-bin/token?' . http_build_query(LOGIN));
    if (JOB === 'messages') {
        return field('msgid', URL . "/cgi-bin/message/custom/send?access_token=$first", ['text' => compact('content')]);
    }
    field('access_token', URL . '/cgi-bin/stable_token', LOGIN);
    // A key that is read from a file ends with a newline.
    $keeper = LIBRARY === 'example' ? new Keeper(URL, KEY . "\n", APPID) : null;
    $token = $keeper ? $keeper->token() : field('access_token', URL . '/token?appid=' . APPID);
    if (isset(request(WECHAT . "/cgi-bin/getcallbackip?access_token=$token")['ip_list'])) {
        return $token;
    }
    $report = ['appid' => APPID, 'access_token' => $token];
    return $keeper ? $keeper->refresh($token) : field('access_token', URL . '/token/refresh', $report);
}

for ($number = 1; !file_exists(STOP); $number++) {
    try {
        echo 'ok ' . step(NAME . " 消息 $number") . "\n";
    } catch (Throwable $error) {
        echo "error {$error->getMessage()}\n";
    }
    usleep(PAUSE * 1000);
}
