package frontend_test

import (
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/frontend/console"
	"pyvnode/node/nodetest/webtest"
)

// mistakes are typed into all fields of a form at once, and are also the content of its files. None is a
// host name or an absolute path, so no form reaches another machine or directory.
var mistakes = []string{"8o ?<b>", strings.Repeat("too long ", 300) + "?", ""}

// TestFormMistakes finds the forms of nodes in several states, and makes mistakes in each. The answer is
// never the error page, and a form that is refused still has what the user typed.
func TestFormMistakes(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	routes := http.NewServeMux()
	for _, r := range console.Routes() {
		routes.Handle(r.Pattern, http.NotFoundHandler())
	}
	tried := map[string]bool{}
	u := &carelessUser{routes: routes, seen: map[string]bool{}, tried: tried}
	for _, state := range formStates {
		t.Run(state.name, func(t *testing.T) { state.try(t, u) })
	}

	for _, r := range console.Routes() {
		isForm := strings.HasPrefix(r.Pattern, "POST ") && !strings.HasPrefix(r.Pattern, "POST /api/")
		isListed := slices.Contains(formsWithoutInput, strings.TrimPrefix(r.Pattern, "POST "))
		switch {
		case isForm && !isListed && !tried[r.Pattern]:
			t.Errorf("no state in formStates shows the form %s; if it takes no input, list it in formsWithoutInput", r.Pattern)
		case isForm && isListed && tried[r.Pattern]:
			t.Errorf("%s takes input, so remove it from formsWithoutInput", r.Pattern)
		}
	}
}

// carelessUser visits one node after another, and tries each form once.
type carelessUser struct {
	*webtest.Site
	browser *http.Client
	routes  *http.ServeMux
	seen    map[string]bool // by [carelessUser.formKey]
	tried   map[string]bool // the patterns of routes
}

func (u *carelessUser) patternOf(method, address string) string {
	parsed, err := url.Parse(strings.TrimPrefix(address, proxyBase))
	if err != nil {
		u.T.Fatal(err)
	}
	_, pattern := u.routes.Handler(&http.Request{Method: method, URL: parsed})
	return pattern
}

// rowID matches the parts of an address or a field's name that differ between the rows of a list.
var rowID = regexp.MustCompile(`b-[0-9a-f]{20}|[0-9a-f]{8}-[0-9a-f-]{27}|\b\d+\b`)

// findPages follows the links from the home page, and returns the addresses of the pages.
func (u *carelessUser) findPages() (pages []string) {
	known := map[string]bool{"/": true}
	for queue := []string{"/"}; len(queue) > 0; queue = queue[1:] {
		page := u.Get(u.browser, queue[0])
		links := []string{page.Header.Get("Location")}
		if isPage(page) && page.StatusCode == http.StatusOK {
			pages = append(pages, queue[0])
			links = linksOf(page)
		}
		for _, link := range links {
			key := rowID.ReplaceAllString(link, "")
			if strings.HasPrefix(link, "/") && !known[key] && !unvisited.MatchString(link) {
				known[key] = true
				queue = append(queue, link)
			}
		}
	}
	return pages
}

// unvisited matches the pages that have no forms of their own, and of which there are many.
var unvisited = regexp.MustCompile(`^/(api|assets|help)\b|^/records/[^s]`)

var link = regexp.MustCompile(`<a [^>]*href="([^"#]+)`)

func linksOf(page webtest.Answer) (all []string) {
	for _, found := range link.FindAllStringSubmatch(page.Text, -1) {
		all = append(all, strings.ReplaceAll(found[1], "&amp;", "&"))
	}
	return all
}

func isPage(a webtest.Answer) bool {
	return strings.HasPrefix(a.Header.Get("Content-Type"), "text/html") && strings.Contains(a.Text, ` data-page="`)
}

// formKey is the same for forms that differ only in their subject.
func (u *carelessUser) formKey(f *webtest.Form) string {
	names := map[string]bool{}
	for _, name := range slices.Concat(f.Typed, f.Secrets, f.Files) {
		names[rowID.ReplaceAllString(name, "")] = true
	}
	return u.patternOf(f.Method, f.Action) + " " + strings.Join(slices.Sorted(maps.Keys(names)), " ")
}

func (u *carelessUser) tryAllPages() { u.tryPaths(u.findPages()...) }

func (u *carelessUser) tryPaths(paths ...string) {
	for _, path := range paths {
		u.tryPage(func() webtest.Answer { return u.Get(u.browser, path) })
	}
}

// tryPage makes each mistake in each new form of a page. It loads the page again every time, because a
// form may accept a mistake.
func (u *carelessUser) tryPage(load func() webtest.Answer) {
	for _, found := range load().Forms(u.T) {
		key := u.formKey(found)
		if u.seen[key] || !found.TakesInput() {
			continue
		}
		u.seen[key] = true
		u.tried[u.patternOf(found.Method, found.Action)] = true

		for _, mistake := range mistakes {
			forms := load().Forms(u.T)
			if at := slices.IndexFunc(forms, func(f *webtest.Form) bool { return u.formKey(f) == key }); at >= 0 {
				u.tryForm(forms[at], mistake)
			}
		}
	}
}

// tryForm makes a mistake, and checks the answer. It then makes the same mistake in that answer's form,
// whose page has no address.
func (u *carelessUser) tryForm(f *webtest.Form, mistake string) {
	for range 2 {
		for _, name := range slices.Concat(f.Typed, f.Secrets) {
			f.Type(name, mistake)
		}
		answer := u.Submit(u.browser, f, mistake)
		if strings.Contains(answer.Text, `data-page="step"`) {
			confirmation := answer.Forms(u.T)
			confirmation[len(confirmation)-1].Type("sure", "yes")
			answer = u.Submit(u.browser, confirmation[len(confirmation)-1], "")
		}

		if f = u.refusedForm(f, answer, mistake); f == nil {
			u.tryPage(func() webtest.Answer { return answer })
			return
		}
	}
}

var alert = regexp.MustCompile(`(?s)<div class="note bad".*?</div>`)

// refusedForm returns the form that an answer refuses, or nil if it accepts the submission.
func (u *carelessUser) refusedForm(sent *webtest.Form, answer webtest.Answer, mistake string) *webtest.Form {
	message := alert.FindString(answer.Text)
	asksForLogin := strings.Contains(answer.Text, `data-page="reauth"`) && !slices.Contains(sent.Secrets, "reauth")
	if asksForLogin || (answer.StatusCode < http.StatusBadRequest && message == "") {
		return nil
	}

	for _, f := range answer.Forms(u.T) {
		// The desk's search never shows its text, which may be a scanned card.
		isLost := func(name string) bool { return name != "voter" && f.Values.Get(name) != mistake }
		if u.patternOf(f.Method, f.Action) == u.patternOf(sent.Method, sent.Action) && f.TakesInput() {
			if mistake == "" || !slices.ContainsFunc(sent.Typed, isLost) {
				return f
			}
		}
	}
	u.T.Errorf("%s %s with %.12q in %v: the answer (%s) lacks the form or its text: %.400s",
		sent.Method, sent.Action, mistake, sent.Typed, answer.Status, regexp.MustCompile(`<[^>]*>`).ReplaceAllString(message, ""))
	return nil
}
