import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;

/** Asks to speak HTTP/2, as this client does by default. */
class Use {
    static final HttpClient client = HttpClient.newHttpClient();

    static void ask(String method, String url, String body, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url)).method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) request.headers(headers);
        var response = client.send(request.build(), BodyHandlers.ofString());
        System.out.print(response.headers().firstValue("X-Served-By").orElse("") + " " + response.statusCode() + " " + response.body());
    }

    public static void main(String[] args) throws Exception {
        String base = args[0], key = args[1];
        ask("POST", base + "/counter/" + key + "/incr", "{\"by\":2}");
        ask("PATCH", base + "/prefs/" + key, "{\"a\":1}", "Content-Type", "application/json", "X-Ack", "local");
        ask("GET", base + "/counter/" + key, "");
        ask("POST", base + "/batch", "{\"op\":\"counter.incr\",\"key\":\"" + key + "\"}\n{\"op\":\"tags.add\",\"key\":\"" + key + "\",\"tag\":\"go\"}\n");
        ask("PUT", base + "/profile/" + key + "/b", "1");
        ask("PUT", base + "/nothing/" + key, "1");
    }
}
