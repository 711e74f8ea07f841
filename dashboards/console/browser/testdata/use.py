import sys
import urllib.error
import urllib.request

base, key = sys.argv[1:]
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def ask(method, path, body=None, **headers):
    request = urllib.request.Request(base + path, data=body and body.encode(), method=method, headers=headers)
    try:
        response = direct.open(request)
    except urllib.error.HTTPError as e:
        response = e
    print(response.headers["X-Served-By"], response.status, response.read().decode(), end="")


ask("POST", f"/counter/{key}/incr", '{"by":2}')
ask("PATCH", f"/prefs/{key}", '{"a":1}', **{"Content-Type": "application/json", "X-Ack": "local"})
ask("GET", f"/counter/{key}")
ask("POST", "/batch", f'{{"op":"counter.incr","key":"{key}"}}\n{{"op":"tags.add","key":"{key}","tag":"go"}}\n')
ask("PUT", f"/profile/{key}/b", "1")
ask("PUT", f"/nothing/{key}", "1")
