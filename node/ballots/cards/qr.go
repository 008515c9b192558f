package cards

import (
	"encoding/base64"
	"html/template"

	"pyvnode/node/text/qr"
)

// dots is the size of a QR module in pixels. It is large enough that printers that smooth images
// blur only the edges.
const dots = 4

// qrImage returns a QR code, including its quiet zone, as a data URL.
func qrImage(text string) (template.URL, error) {
	image, err := qr.PNG(text, dots)
	if err != nil {
		return "", err
	}
	return template.URL("data:image/png;base64," + base64.StdEncoding.EncodeToString(image)), nil
}
