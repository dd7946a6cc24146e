<?php

/** Gets the access_token of one app from wxkeeper. Needs PHP 7.4, and neither Composer nor ext-curl. */
final class Keeper
{
    private string $url;
    private string $key;
    private string $appid;
    private string $token = '';
    private int $askAgain = 0;
    private int $keepUntil = 0;

    public function __construct(string $url, string $key, string $appid)
    {
        [$this->url, $this->key, $this->appid] = [$url, trim($key), $appid];
    }

    /** The current token, cached in this object for a minute, or up to two hours on any error, even a revoked key. */
    public function token(): string
    {
        if (time() < $this->askAgain) {
            return $this->token;
        }
        try {
            return $this->ask('/token?appid=' . rawurlencode($this->appid), ['timeout' => 5]);
        } catch (RuntimeException $error) {
            if (time() >= $this->keepUntil) {
                throw $error;
            }
            $this->askAgain = time() + 5;
            return $this->token;
        }
    }

    /** Reports a token that WeChat rejected and returns the one to use instead. */
    public function refresh(string $refused): string
    {
        $body = json_encode(['appid' => $this->appid, 'access_token' => $refused]);
        return $this->ask('/token/refresh', ['method' => 'POST', 'content' => $body, 'timeout' => 20]);
    }

    private function ask(string $path, array $options): string
    {
        $asked = time();
        $options['header'] = ["Authorization: Bearer $this->key", 'Content-Type: application/json'];
        $options['ignore_errors'] = true;
        $text = @file_get_contents($this->url . $path, false, stream_context_create(['http' => $options]));
        $answer = json_decode((string) $text, true);
        if (!isset($answer['access_token'])) {
            throw new RuntimeException('wxkeeper: ' . ($text ?: error_get_last()['message'] ?? 'no response'));
        }
        $this->askAgain = $asked + min(60, $answer['expires_in']);
        $this->keepUntil = $asked + 7200; // a token that is not renewed can outlast expires_in
        return $this->token = $answer['access_token'];
    }
}
