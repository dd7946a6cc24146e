// client JOB LIBRARY: see SDKCaller.swift.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"client/keeper"
)

var (
	base, key, appid = os.Getenv("URL"), os.Getenv("KEY"), os.Getenv("APPID")
	example          = &keeper.Client{URL: base, Key: key + "\n", AppID: appid} // as read from a file
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func field(name, method, url, body string) (string, error) {
	request := must(http.NewRequest(method, url, strings.NewReader(body)))
	if strings.HasPrefix(url, base+"/token") {
		request.Header.Set("Authorization", "Bearer "+key)
	}
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	text := must(io.ReadAll(response.Body))
	var reply map[string]any
	if json.Unmarshal(text, &reply) != nil || reply[name] == nil {
		return "", fmt.Errorf("HTTP %d %s", response.StatusCode, text)
	}
	return fmt.Sprint(reply[name]), nil
}

func token(method, path, body string) string {
	return must(field("access_token", method, base+path, body))
}

func newCode() string {
	user := fmt.Sprintf(`{"appid":%q,"openid":"user"}`, appid)
	return must(field("code", "POST", os.Getenv("WECHAT")+"/simulator/code", user))
}

// net/http resends a GET if a keep-alive connection closes without a response.
func logIn() string {
	app := "?grant_type=authorization_code&appid=" + appid + "&secret=" + key
	must(field("session_key", "GET", base+"/sns/jscode2session"+app+"&js_code="+newCode(), ""))
	user := "?openid=user&access_token=" + token("GET", "/sns/oauth2/access_token"+app+"&code="+newCode(), "")
	must(field("errmsg", "GET", base+"/sns/auth"+user, ""))
	return must(field("openid", "GET", base+"/sns/userinfo"+user, ""))
}

func step(content string) string {
	if os.Args[1] == "logins" {
		return logIn()
	}
	first := token("GET", "/cgi-bin/token?grant_type=client_credential&appid="+appid+"&secret="+key, "")
	if os.Args[1] == "messages" {
		message := fmt.Sprintf(`{"text":{"content":%q}}`, content)
		return must(field("msgid", "POST", base+"/cgi-bin/message/custom/send?access_token="+first, message))
	}
	login := fmt.Sprintf(`{"grant_type":"client_credential","appid":%q,"secret":%q}`, appid, key)
	token("POST", "/cgi-bin/stable_token", login)
	token("GET", "/token?appid="+appid, "")
	current := must(example.Token(context.Background()))
	probe := os.Getenv("WECHAT") + "/cgi-bin/getcallbackip?access_token=" + current
	if _, err := field("ip_list", "GET", probe, ""); err == nil {
		return current
	}
	return must(example.Refresh(context.Background(), current))
}

func report(number int) {
	defer func() {
		if err := recover(); err != nil {
			fmt.Println("error", err)
		}
	}()
	fmt.Println("ok", step(fmt.Sprint(os.Getenv("NAME"), " 消息 ", number)))
}

func main() {
	for number := 1; ; number++ {
		if _, err := os.Stat(os.Getenv("STOP")); err == nil {
			return
		}
		report(number)
		time.Sleep(must(time.ParseDuration(os.Getenv("PAUSE") + "ms")))
	}
}
