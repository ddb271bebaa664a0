// Calls the member's JSON gateway and streams its events.
//
// Each request carries the token in a header. There is no cookie, so another site cannot make the browser send
// credentials. A member authenticates a user by the browser's client certificate only for requests from its own page.

const ANSWER_MILLIS = 15_000;
const RETRY_MILLIS_MAX = 3000;
const TOKEN = "leasehold-token";
const UNAUTHENTICATED = 16;
const PERMISSION_DENIED = 7;

/** A failed request; status is 0 if there was no response. */
export class Refusal extends Error {
  constructor(status, code, message) {
    super(message.replace(/^\w+: /, "")); // without the prefix "etcdserver: " or "leasehold: "
    this.status = status;
    this.code = code;
  }

  get needsLogin() {
    return this.code === UNAUTHENTICATED || this.message.endsWith("user name is empty");
  }

  get isNoRight() {
    return this.code === PERMISSION_DENIED;
  }
}

/** The user's credentials, kept in memory because a token expires within minutes. A reload discards them. */
let login = null;

/** The login in progress, shared by all requests whose token has expired. */
let renewal = null;

function headers() {
  const token = sessionStorage.getItem(TOKEN);
  return { "Content-Type": "application/json", ...(token && { Authorization: token }) };
}

function noResponse(failure) {
  return new Refusal(0, 0, failure.name === "TimeoutError" ? "no answer in time" : "no connection");
}

async function send(path, body, options) {
  let response;
  try {
    response = await fetch(path, {
      method: "POST",
      // Sends the browser's client certificate, if any. It gives access to the port, and identifies the user when there
      // is no token.
      credentials: "same-origin",
      cache: "no-store",
      body: JSON.stringify(body),
      headers: headers(),
      ...options,
    });
  } catch (failure) {
    throw noResponse(failure);
  }
  if (!response.ok) {
    const refusal = await response.json().catch(() => ({}));
    throw new Refusal(response.status, refusal.code ?? 0, refusal.message ?? response.statusText);
  }
  return response;
}

/** Sends a request. If the token has expired, logs in again and retries. */
async function request(path, body, options) {
  try {
    return await send(path, body, options());
  } catch (refusal) {
    if (!refusal.needsLogin || login === null) {
      throw refusal;
    }
    renewal ??= authenticate(login).finally(() => (renewal = null));
    await renewal.catch((failure) => {
      // The password was changed or the user was deleted, so the user must log in again.
      throw failure.status === 0 ? failure : refusal;
    });
    return send(path, body, options());
  }
}

/** Calls a method and returns its response. */
export async function call(path, body = {}) {
  const response = await request(path, body, () => ({ signal: AbortSignal.timeout(ANSWER_MILLIS) }));
  return response.json().catch((failure) => {
    throw noResponse(failure);
  });
}

async function authenticate({ name, password }) {
  sessionStorage.removeItem(TOKEN);
  const signal = AbortSignal.timeout(ANSWER_MILLIS);
  const response = await send("/v3/auth/authenticate", { name, password }, { signal });
  sessionStorage.setItem(TOKEN, (await response.json()).token);
}

export async function logIn(name, password) {
  await authenticate({ name, password });
  login = { name, password };
}

export function hasToken() {
  return sessionStorage.getItem(TOKEN) !== null;
}

export function logOut() {
  sessionStorage.removeItem(TOKEN);
  login = null;
}

/**
 * Streams events until the returned function is called. After a disconnect, resumes after the last event received.
 *
 * @param query the EventsRequest. With progress_notify, a stream that stays silent is replaced
 * @param listener receives each message
 */
export function follow(query, listener) {
  const ended = new AbortController();
  run(query, listener, ended.signal);
  return () => ended.abort();
}

/** Returns the EventsRequest that continues a stream after one of its messages. */
export function resumed(query, message) {
  const after = message.events?.at(-1)?.position ?? message.progress;
  return after ? { ...query, last: 0, after } : query;
}

async function run(query, listener, signal) {
  let next = query;
  let retryMillis = 500;
  while (!signal.aborted) {
    const silence = new AbortController();
    let watchdog;
    const expectMessage = () => {
      clearTimeout(watchdog);
      watchdog = query.progress_notify && setTimeout(() => silence.abort(), ANSWER_MILLIS);
    };
    try {
      expectMessage();
      const response = await request("/leasehold/v1/events", next, () => ({
        signal: AbortSignal.any([signal, silence.signal]),
        headers: { ...headers(), Accept: "text/event-stream" },
      }));
      for await (const message of messages(response.body)) {
        retryMillis = 500;
        expectMessage();
        if (message.error) {
          break;
        }
        next = resumed(next, message.result);
        listener(message.result);
      }
    } catch (failure) {
      if (failure.needsLogin) {
        return; // the page prompts for a login and then restarts the stream
      }
    }
    await new Promise((resume) => setTimeout(resume, retryMillis));
    retryMillis = Math.min(retryMillis * 2, RETRY_MILLIS_MAX);
  }
}

/** Reads server-sent events, each of which has one line of data. */
async function* messages(body) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const events = (text + part.value).split("\n\n");
    text = events.pop();
    for (const event of events) {
      if (event.startsWith("data: ")) {
        yield JSON.parse(event.slice("data: ".length));
      }
    }
  }
}
