// A field with data-scan can be filled by the camera, where the browser reads codes by itself.
for (const field of 'BarcodeDetector' in globalThis && navigator.mediaDevices ? document.querySelectorAll('[data-scan]') : []) {
  const button = document.createElement('button');
  button.type = 'button';
  button.textContent = field.dataset.scan;
  field.parentNode.after(button);
  button.addEventListener('click', () => scan(field, button));
}

async function scan(field, button) {
  const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: 'environment' } }).catch(() => null);
  if (!stream) return button.remove(); // there is no camera, or it may not be used
  const video = document.createElement('video');
  video.srcObject = stream;
  video.muted = video.playsInline = true;
  button.replaceWith(video);
  await video.play();
  const detector = new globalThis.BarcodeDetector({ formats: ['qr_code'] });
  for (;;) {
    const [code] = await detector.detect(video).catch(() => []);
    if (code) {
      stream.getTracks().forEach((track) => track.stop());
      field.value = code.rawValue;
      return field.form.querySelector('button:not([type=button])').click();
    }
    await new Promise(requestAnimationFrame);
  }
}
