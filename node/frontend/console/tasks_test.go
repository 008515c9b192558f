package console

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"pyvnode/node/frontend/console/books"
)

func TestEveryTaskLinksToAnExistingPage(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	for _, r := range Routes() {
		mux.HandleFunc(r.Pattern, func(http.ResponseWriter, *http.Request) {})
	}
	for task, page := range taskPages {
		path := regexp.MustCompile(`\{[a-z]+\}`).ReplaceAllString(page, "x")
		if _, pattern := mux.Handler(httptest.NewRequest(http.MethodGet, path, nil)); pattern == "" {
			t.Errorf("%s: there is no page %s", task, path)
		}
		if _, form, ok := strings.Cut(path, "/do/"); ok && !books.HasForm(form) {
			t.Errorf("%s: there is no form %s", task, path)
		}
	}
}
