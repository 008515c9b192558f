package public

import (
	"io/fs"
	"testing"

	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/frontend/web/scripttest"
)

func TestTemplates(t *testing.T) {
	t.Parallel()
	scripttest.Templates(t, web.Site{Languages: locale.Languages(), Files: []fs.FS{files}, Functions: published.Functions()})
}
