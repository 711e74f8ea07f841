// Uses the API at base as Node and browsers do, and returns the bodies of the responses.
// eslint-disable-next-line no-unused-vars -- The tests append a call.
async function use(base, key) {
  const ask = async (path, init) => {
    const response = await fetch(base + path, init);
    return response.headers.get("X-Served-By") + " " + response.status + " " + await response.text();
  };
  return [
    await ask(`/counter/${key}/incr`, { method: "POST", body: '{"by":2}' }),
    await ask(`/prefs/${key}`, { method: "PATCH", body: '{"a":1}', headers: { "Content-Type": "application/json", "X-Ack": "local" } }),
    await ask(`/counter/${key}`),
    await ask("/batch", { method: "POST", body: `{"op":"counter.incr","key":"${key}"}\n{"op":"tags.add","key":"${key}","tag":"go"}\n` }),
    await ask(`/profile/${key}/b`, { method: "PUT", body: "1" }),
    await ask(`/nothing/${key}`, { method: "PUT", body: "1" }),
  ];
}
