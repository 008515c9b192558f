package web

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"path"
	"sync"

	"pyvnode/node/services/logo"
)

// AssetFiles are the scripts and the stylesheet, in the directory assets.
//
//go:embed assets
var AssetFiles embed.FS

// assets holds the stylesheet and scripts. Their paths contain a hash of all of them, so browsers
// can cache them forever and modules can import each other by name.
type assets struct {
	version string
	byName  map[string]file
}

type file struct {
	mediaType string
	plain     []byte
	gzipped   func() []byte // compressed on first use
}

// mediaTypes lists the embedded files' media types, because the operating system's table may be wrong.
var mediaTypes = map[string]string{
	".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml",
	".html": "text/html; charset=utf-8", ".png": "image/png",
}

// MediaType returns the media type of an embedded file. A file with an unknown extension is plain text.
func MediaType(name string) string {
	return cmp.Or(mediaTypes[path.Ext(name)], "text/plain; charset=utf-8")
}

func readAssets() (*assets, error) {
	all := &assets{byName: map[string]file{}}
	entries, err := fs.ReadDir(AssetFiles, "assets")
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	for _, e := range entries { // in the order of their names
		name := e.Name()
		raw, err := fs.ReadFile(AssetFiles, "assets/"+name)
		if err != nil {
			return nil, err
		}
		if path.Ext(name) == ".js" && name != vendoredScript {
			raw = withoutJSDoc(raw)
		}
		_, _ = fmt.Fprintf(sum, "%s %d\n%s", name, len(raw), raw) // writing to a hash cannot fail
		all.byName[name] = file{mediaType: MediaType(name), plain: raw, gzipped: sync.OnceValue(func() []byte { return Gzip(raw) })}
	}
	all.version = hex.EncodeToString(sum.Sum(nil)[:6])
	return all, nil
}

// vendoredScript is served unchanged, with its licences.
const vendoredScript = "noble.js"

// withoutJSDoc replaces each line of a JSDoc comment with an empty line, so line numbers do not change.
// It skips comments that share a line with code. This makes a phone's download about 10% smaller.
func withoutJSDoc(script []byte) []byte {
	var out []byte
	inComment := false
	for line := range bytes.Lines(script) {
		text := bytes.TrimSpace(line)
		_, after, closes := bytes.Cut(text, []byte("*/"))
		opens := bytes.HasPrefix(text, []byte("/**")) && len(after) == 0

		if !inComment && !opens {
			out = append(out, line...)
			continue
		}
		out = append(append(out, after...), '\n')
		inComment = !closes
	}
	return out
}

// Gzip compresses raw at the highest level, for content that is sent many times.
func Gzip(raw []byte) []byte {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
	_, _ = z.Write(raw)                                   // writing to a buffer cannot fail
	_ = z.Close()
	return b.Bytes()
}

// AssetsRoute serves the assets. Every site includes it.
var AssetsRoute = Route{Pattern: "GET /assets/{version}/{file}", Open: true, Audience: Anybody, Quiet: true, Handle: (*Exchange).sendAsset}

// Forever is the Cache-Control value for immutable responses.
const Forever = "public, max-age=31536000, immutable"

// path returns the path of a file by its name, such as style.css.
func (f *assets) path(name string) string { return "/assets/" + f.version + "/" + name }

func (x *Exchange) sendAsset() error {
	if x.PathValue("file") == logo.File {
		return x.sendLogo()
	}
	f, ok := x.server.assets.byName[x.PathValue("file")]
	if !ok || x.PathValue("version") != x.server.assets.version {
		return ErrNoPage
	}
	h := x.Answer.Header()
	h.Set("Content-Type", f.mediaType)
	h.Set("Cache-Control", Forever)
	h.Set("Vary", "Accept-Encoding")
	body := f.plain
	if x.takesGzip() {
		h.Set("Content-Encoding", "gzip")
		body = f.gzipped()
	}
	_, _ = x.Answer.Write(body)
	return nil
}
