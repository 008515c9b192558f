package main

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/text/locale"
)

// scripts are joined into one, because a page opened from disk cannot load modules. Their top-level
// names must therefore be distinct.
var scripts = []string{
	"assets/elements.js",
	"assets/proofstore.js",
	"recountpage/language.js",
	"recountpage/inputs.js",
	"recountpage/download.js",
	"recountpage/count.js",
	"recountpage/outcome.js",
	"recountpage/report.js",
	"recountpage/page.js",
}

// catalogues are the page's own texts, and those with which the result page states its figures
// and names its proofs.
var catalogues = []string{"recountpage/texts/page", "public/texts/election", "public/texts/proof", "texts/majority", "texts/ranking"}

// partSize is the size in bytes of each element that holds the module. The page counts these elements to
// show how much of it has arrived.
const partSize = 64 << 10

var moduleSyntax = regexp.MustCompile(`(?m)^(import .*;\n|export )`)

// assemble returns the page. web holds the directory node/frontend/web.
func assemble(web fs.FS, loader, module []byte) ([]byte, error) {
	packed, failed := pack(module)
	read := func(from fs.FS, names ...string) (text string) {
		for _, name := range names {
			raw, err := fs.ReadFile(from, name)
			failed = errors.Join(failed, err)
			text += strings.ReplaceAll(string(raw), "\r\n", "\n") // as Git may check it out on Windows
		}
		return text
	}

	var buttons, texts []string
	for _, tag := range locale.Languages() {
		buttons = append(buttons, fmt.Sprintf(`<button type="button" lang="%s" dir="%s">%s</button>`, tag, locale.Direction(tag), locale.Name(tag)))

		suffix := "." + tag.String() + ".json"
		files := []string{read(sentence.Files, "texts/announce"+suffix)}
		for _, name := range catalogues {
			files = append(files, read(web, name+suffix))
		}
		texts = append(texts, fmt.Sprintf("%q: [%s]", tag, strings.Join(files, ",")))
	}

	var parts []string
	for part := range slices.Chunk([]byte(packed), partSize) {
		parts = append(parts, `<script type="text/plain" class="module">`+string(part)+"</script>")
	}
	style := read(web, "public/verify/page.css", "recountpage/page.css")
	script := moduleSyntax.ReplaceAllString(read(web, scripts...), "")

	page := strings.NewReplacer(
		"{{languages}}", strings.Join(buttons, "\n"),
		"{{texts}}", "{"+strings.Join(texts, ",")+"}",
		"{{style}}", style,
		"{{style hash}}", policyHash(style),
		"{{script}}", script,
		"{{script hash}}", policyHash(script),
		"{{worker}}", string(loader)+read(web, "recountpage/worker.js"),
		"{{module}}", strings.Join(parts, "\n"),
		"{{parts}}", fmt.Sprint(len(parts)),
	).Replace(read(web, "recountpage/page.html"))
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
