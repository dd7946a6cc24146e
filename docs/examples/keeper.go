// Package keeper gets the access_token of one app from wxkeeper. Needs Go 1.19.
package keeper

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Client is safe for concurrent use. Set URL, Key and AppID.
type Client struct {
	URL, Key, AppID string

	cached     atomic.Pointer[cached]
	refreshing sync.Mutex
	failed     failure // guarded by refreshing
}

// failure is the last report that failed.
type failure struct {
	refused string
	err     error
	until   time.Time
}

type cached struct {
	token               string
	askAgain, keepUntil time.Time
}

// Token returns the current token, cached for a minute, or up to two hours on any error, even a revoked key.
func (c *Client) Token(ctx context.Context) (string, error) {
	old := c.cached.Load()
	if old != nil && time.Now().Before(old.askAgain) {
		return old.token, nil
	}
	token, err := c.ask(ctx, 5*time.Second, http.MethodGet, "/token?appid="+url.QueryEscape(c.AppID), nil)
	if err != nil && old != nil && time.Now().Before(old.keepUntil) {
		c.cached.Store(&cached{old.token, time.Now().Add(5 * time.Second), old.keepUntil})
		return old.token, nil
	}
	return token, err
}

// Refresh reports a token that WeChat rejected and returns the one to use instead.
func (c *Client) Refresh(ctx context.Context, refused string) (string, error) {
	c.refreshing.Lock()
	defer c.refreshing.Unlock()
	if now := c.cached.Load(); now != nil && now.token != refused && time.Now().Before(now.askAgain) {
		return now.token, nil // another goroutine was faster
	}
	if c.failed.refused == refused && time.Now().Before(c.failed.until) {
		return "", c.failed.err // callers queued behind a failed report share its error
	}
	body, err := json.Marshal(map[string]string{"appid": c.AppID, "access_token": refused})
	if err != nil {
		return "", err
	}
	token, err := c.ask(ctx, 20*time.Second, http.MethodPost, "/token/refresh", body)
	if err != nil && ctx.Err() == nil {
		c.failed = failure{refused, err, time.Now().Add(2 * time.Second)}
	}
	return token, err
}

func (c *Client) ask(ctx context.Context, limit time.Duration, method, path string, body []byte) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, c.URL+path, bytes.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(c.Key))
	asked := time.Now()
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	var answer struct {
		Token   string `json:"access_token"`
		Life    int64  `json:"expires_in"`
		Message string `json:"errmsg"`
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return "", fmt.Errorf("wxkeeper: %s: %w", response.Status, err)
	}
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("wxkeeper: %s: %s", response.Status, answer.Message)
	}
	askAgain := asked.Add(time.Minute)
	if answer.Life < 60 {
		askAgain = asked.Add(time.Duration(answer.Life) * time.Second)
	}
	keepUntil := asked.Add(2 * time.Hour) // a token that is not renewed can outlast expires_in
	c.cached.Store(&cached{answer.Token, askAgain, keepUntil})
	return answer.Token, nil
}
