package web

import (
	"net/http"
	"testing"
)

// A browser's request for the icon counts towards the size of a voter's first visit.
func TestMissingIconHasNoErrorPage(t *testing.T) {
	s := publicServer(t)

	icon := s.ask(http.MethodGet, "/favicon.ico", nil, nil)
	if icon.Code != http.StatusNotFound || icon.Body.Len() != 0 {
		t.Errorf("the icon gets status %d and %d bytes, want 404 and none", icon.Code, icon.Body.Len())
	}

	page := s.ask(http.MethodGet, "/missing", nil, nil)
	if page.Code != http.StatusNotFound || page.Body.Len() == 0 {
		t.Errorf("a missing page gets status %d and %d bytes, want 404 and an error page", page.Code, page.Body.Len())
	}
}
