// Lets any module request a render without importing the views.

const BATCH_DELAY_MS = 10;

let renderer;
let isScheduled = false;

export function setRenderer(callback) {
  renderer = callback;
}

export function render() {
  renderer();
}

/** Batches responses that arrive together into one render. */
export function scheduleRender() {
  if (isScheduled) return;
  isScheduled = true;
  setTimeout(() => {
    isScheduled = false;
    if (!document.hidden) render();
  }, BATCH_DELAY_MS);
}
