package cards

import (
	"encoding/base64"
	"html/template"

	"pyvnode/node/text/qr"
)

// dots is how many pixels a module of a QR code has on a side: printers that smooth images blur only
// the edges.
const dots = 4

// qrImage returns a QR code as the address of an image, with the light margin that readers need.
func qrImage(text string) (template.URL, error) {
	image, err := qr.PNG(text, dots)
	if err != nil {
		return "", err
	}
	return template.URL("data:image/png;base64," + base64.StdEncoding.EncodeToString(image)), nil
}
