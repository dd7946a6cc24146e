// Downloads the console's modules and starts it. This is the only script that is inlined in page.html.
//
// A node serves only the modules of its own version, so during a rolling upgrade a load balancer may send a request to
// a node that responds with 404. Browsers never retry a failed import, so first fetch each module into the HTTP cache.

const MAX_ATTEMPTS = 50;
const RETRY_DELAY_MS = 50;

const { version, modules } = document.querySelector("#loader").dataset;
const folder = `${location.origin}${location.pathname.replace(/\/?$/, "/")}console/${version}/`;

async function prefetch(path) {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const response = await fetch(folder + path);
    // Only a complete response is cached.
    await response.arrayBuffer();
    if (response.status !== 404) return;
    await new Promise(resolve => setTimeout(resolve, RETRY_DELAY_MS));
  }
}

try {
  await Promise.allSettled(modules.split(" ").map(prefetch));
  await import(`${folder}Shell/main.js`);
} catch (error) {
  const notice = document.querySelector("#load-error");
  notice.querySelector("small").textContent = error;
  notice.hidden = false;
}
