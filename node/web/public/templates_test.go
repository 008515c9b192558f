package public

import (
	"io/fs"
	"testing"

	"pyvnode/node/text/locale"
	"pyvnode/node/web"
	"pyvnode/node/web/scripttest"
)

func TestTemplates(t *testing.T) {
	t.Parallel()
	scripttest.Templates(t, web.Site{Languages: locale.Languages(), Files: []fs.FS{files}})
}
