package main

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"pyvnode/node/base/text/locale"
)

// scripts are joined into one, because a page opened from disk cannot load modules. Their top-level
// names must therefore be distinct.
var scripts = []string{
	"assets/elements.js",
	"assets/proofstore.js",
	"recountpage/language.js",
	"recountpage/inputs.js",
	"recountpage/count.js",
	"recountpage/report.js",
	"recountpage/page.js",
}

var moduleSyntax = regexp.MustCompile(`(?m)^(import .*;\n|export )`)

// assemble returns the page. web holds the directory node/frontend/web.
func assemble(web fs.FS, loader, module []byte) ([]byte, error) {
	packed, failed := pack(module)
	read := func(names ...string) (text string) {
		for _, name := range names {
			raw, err := fs.ReadFile(web, name)
			failed = errors.Join(failed, err)
			text += strings.ReplaceAll(string(raw), "\r\n", "\n") // as Git may check it out on Windows
		}
		return text
	}

	var buttons, texts []string
	for _, tag := range locale.Languages() {
		buttons = append(buttons, fmt.Sprintf(`<button type="button" lang="%s" dir="%s">%s</button>`, tag, locale.Direction(tag), locale.Name(tag)))
		texts = append(texts, fmt.Sprintf("%q: %s", tag, read("recountpage/texts/page."+tag.String()+".json")))
	}
	style := read("public/verify/page.css", "recountpage/page.css")
	script := moduleSyntax.ReplaceAllString(read(scripts...), "")

	page := strings.NewReplacer(
		"{{languages}}", strings.Join(buttons, "\n"),
		"{{texts}}", "{"+strings.Join(texts, ",")+"}",
		"{{style}}", style,
		"{{style hash}}", policyHash(style),
		"{{script}}", script,
		"{{script hash}}", policyHash(script),
		"{{worker}}", string(loader)+read("recountpage/worker.js"),
		"{{module}}", packed,
	).Replace(read("recountpage/page.html"))
	return []byte(page), failed
}

// pack compresses the module with gzip, and encodes it as base64.
func pack(module []byte) (string, error) {
	var packed strings.Builder
	encoder := base64.NewEncoder(base64.StdEncoding, &packed)
	compressor := gzip.NewWriter(encoder)
	_, err := compressor.Write(module)
	err = errors.Join(err, compressor.Close(), encoder.Close())
	return packed.String(), err
}

// policyHash returns the hash by which a Content-Security-Policy allows an inline script or style.
func policyHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
