package webtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// recorder collects a check's complaints instead of failing the test.
type recorder struct {
	testing.TB
	complaints []string
}

func (r *recorder) Errorf(format string, args ...any) {
	r.complaints = append(r.complaints, fmt.Sprintf(format, args...))
}

func TestCheckPage(t *testing.T) {
	tests := []struct {
		name      string
		page      string
		complaint string
		links     []string
	}{
		{name: "a newline is no hidden character", page: "<p>a\nb</p>"},
		{name: "a control character is hidden", page: "<p>a\x1bb</p>", complaint: "hidden U+001B"},
		{name: "a formatting character is hidden", page: "<p>a\u202eb</p>", complaint: "hidden U+202E"},
		{name: "an event handler is injected", page: `<p onclick="f()">`, complaint: "has onclick"},
		{name: "an inline style is injected", page: `<p style="color:red">`, complaint: "has style"},
		{name: "a link loses its fragment", page: `<a href="/a#b"></a>`, links: []string{"/a"}},
		{name: "a link within the page is not returned", page: `<a href="#b"></a>`},
		{name: "a link to the manual is not returned", page: `<a href="/help/a"></a>`},
		{name: "a style sheet is not returned", page: `<link href="/style.css">`},
		{name: "an href must not leave the site", page: `<link href="//example.org/">`, complaint: "leads to"},
		{name: "a src must not leave the site", page: `<img src="https://example.org/">`, complaint: "leads to"},
		{name: "an action must not be relative", page: `<form action="login">`, complaint: "leads to"},
		{name: "other attributes may hold a URL", page: `<input value="https://example.org/">`},
		{name: "a script from the site is allowed", page: `<script src="/a.js"></script>`},
		{name: "a script needs a source", page: `<script></script>`, complaint: "is not ours"},
		{name: "a script has no inline code", page: `<script src="/a.js">f()</script>`, complaint: "is not ours"},
		{name: "the hostile image is recognised", page: `<img src=x>`, complaint: "is not ours"},
		{name: "a title holds no markup", page: `<title><bdi>a</bdi></title>`, complaint: "is called"},
		{name: "an empty title is allowed", page: `<title></title>`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := &recorder{TB: t}
			if links := CheckPage(r, "/page", tt.page); !slices.Equal(links, tt.links) {
				t.Errorf("the links are %q, want %q", links, tt.links)
			}

			got := strings.Join(r.complaints, "\n")
			if (got == "") != (tt.complaint == "") || !strings.Contains(got, tt.complaint) {
				t.Errorf("the complaints are %q, want %q", got, tt.complaint)
			}
		})
	}
}
