// A screen that many voters use, one after the other. Each begins with a page of his own, so nothing of the voter
// before is left in its memory, and no step back leads there.
const [idle, warning] = [180_000, 30_000]; // ms without a touch until the page clears itself, and how long before it says so

// addressAfter returns the address of the next voter's page. A shared device stores nothing, so the address says if the
// last vote was "unsent" or is "unsure".
export const addressAfter = (dropped) => location.pathname + (dropped ? `?last=${dropped}` : '');

// clearItself calls clear when the page's voter has gone. It calls warn with true some time before, and with false
// if somebody is there after all.
export function clearItself(warn, clear) {
  let timer;
  const touched = () => {
    clearTimeout(timer);
    warn(false);
    timer = setTimeout(() => {
      warn(true);
      timer = setTimeout(clear, warning);
    }, idle - warning);
  };
  for (const event of ['pointerdown', 'keydown', 'input']) addEventListener(event, touched);
  addEventListener('pageshow', ({ persisted }) => persisted && clear()); // somebody went back to it
}
