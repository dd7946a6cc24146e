using System;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;

/// <summary>Gets the access_token of one app from wxkeeper. Needs .NET 6.</summary>
public sealed class Keeper
{
    private sealed record Answer(
        [property: JsonPropertyName("access_token")] string Token,
        [property: JsonPropertyName("expires_in")] long Life);

    private sealed record Cached(string Token, long AskAgain, long KeepUntil);

    private readonly HttpClient http = new();
    private readonly SemaphoreSlim refreshing = new(1);
    private readonly string appid;
    private volatile Cached? cached;
    private (string? Refused, Exception? Error, long Until) failed;  // guarded by refreshing

    public Keeper(string url, string key, string appid)
    {
        http.BaseAddress = new Uri(url);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key.Trim());
        this.appid = appid;
    }

    /// <summary>The current token, cached for a minute, or up to two hours on any error, even a revoked key.</summary>
    public async Task<string> TokenAsync()
    {
        var old = cached;
        if (old != null && Environment.TickCount64 < old.AskAgain) return old.Token;
        try
        {
            var path = "/token?appid=" + Uri.EscapeDataString(appid);
            return await AskAsync(new HttpRequestMessage(HttpMethod.Get, path), 5);
        }
        catch (Exception) when (old != null && Environment.TickCount64 < old.KeepUntil)
        {
            cached = old with { AskAgain = Environment.TickCount64 + 5000 };
            return old.Token;
        }
    }

    /// <summary>Reports a token that WeChat rejected and returns the one to use instead.</summary>
    public async Task<string> RefreshAsync(string refused)
    {
        await refreshing.WaitAsync();
        try
        {
            var now = cached;
            if (now != null && now.Token != refused && Environment.TickCount64 < now.AskAgain)
                return now.Token;                           // another caller was faster
            if (failed.Refused == refused && Environment.TickCount64 < failed.Until)
                throw failed.Error!;                        // callers queued behind a failed report share its error
            var body = JsonContent.Create(new { appid, access_token = refused });
            return await AskAsync(new HttpRequestMessage(HttpMethod.Post, "/token/refresh") { Content = body }, 20);
        }
        catch (Exception error) when (error != failed.Error)
        {
            failed = (refused, error, Environment.TickCount64 + 2000);
            throw;
        }
        finally { refreshing.Release(); }
    }

    private async Task<string> AskAsync(HttpRequestMessage request, int seconds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(seconds));
        var asked = Environment.TickCount64;
        using var response = await http.SendAsync(request, limit.Token);
        if (!response.IsSuccessStatusCode)
            throw new HttpRequestException("wxkeeper: " + await response.Content.ReadAsStringAsync());
        var answer = (await response.Content.ReadFromJsonAsync<Answer>(cancellationToken: limit.Token))!;
        var keepUntil = asked + 7200 * 1000;                // a token that is not renewed can outlast expires_in
        cached = new Cached(answer.Token, asked + Math.Min(60, answer.Life) * 1000, keepUntil);
        return answer.Token;
    }
}
