package cards

import (
	"encoding/base64"
	"html/template"

	"pyvnode/node/base/text/qr"
)

// qrImage returns a QR code, including its quiet zone, as the src attribute of an image. Base64
// needs no escaping, and a template would spend longer on that than it takes to draw the code.
func qrImage(text string) (template.HTMLAttr, error) {
	image, err := qr.PNG(text)
	if err != nil {
		return "", err
	}
	return template.HTMLAttr(`src="data:image/png;base64,` + base64.StdEncoding.EncodeToString(image) + `"`), nil
}
