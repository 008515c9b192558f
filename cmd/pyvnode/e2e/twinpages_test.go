package e2e

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

var (
	// skippedPages show the ledger, the network or the machine, all of which a change is meant to
	// alter, or are the manual, downloads and empty forms.
	skippedPages = regexp.MustCompile(`^(/en)?/(records?|audit|network|parties|earlier|administration|backup|account|log|assets|files|` +
		`api|help|tlog|receipts|live|check|recount|practice|address|setup|welcome)\b|/(do|new|export|audit-pack|files|voter)\b|lang=|&.*&`)
	otherLanguage = regexp.MustCompile(`^/(ar|de|es|fr|tr|ur)(/|$)`)
	earlierSite   = regexp.MustCompile(`/earlier/[0-9a-f]+`)
	idInPath      = regexp.MustCompile(`[0-9a-f][0-9a-f-]{7,}[0-9a-f]{4}`)
)

// browser reads pages without running their scripts.
type browser struct {
	*world
	client *http.Client
}

// readPages notes the text of the office's console and public pages. titles names the IDs in their paths.
func (w *world) readPages(titles map[string]string) {
	s := w.status("office")
	console := strings.TrimSuffix(s.Web, "/")

	w.must("user", "add", "reader", "--admin", "--password-file", w.path("passphrase"))
	w.must("user", "role", "reader", "+officer", "+treasurer", "+desk")
	w.must("user", "enrol", "reader")
	staff := w.newBrowser()
	staff.submit(console, "/login/code", "code", rowsOf[struct{ Code string }](w, "web", "login", "reader")[0].Code)
	staff.submit(console, "/unlock", "passphrase", storyPassphrase)
	staff.crawl("console", console, titles)

	w.newBrowser().crawl("public", strings.TrimSuffix(s.Public, "/"), titles)
}

func (w *world) newBrowser() *browser {
	jar, err := cookiejar.New(nil)
	w.ts.Check(err)
	return &browser{world: w, client: &http.Client{Jar: jar, Timeout: patience}}
}

// load gets a page or, with a form, posts to it.
func (b *browser) load(site, path string, form url.Values) (status int, page *html.Node) {
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	request, err := http.NewRequest(method, site+path, strings.NewReader(form.Encode()))
	b.ts.Check(err)
	request.Header.Set("Accept", "text/html")
	request.Header.Set("Origin", site)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	response, err := b.client.Do(request)
	b.ts.Check(err)
	defer func() { _ = response.Body.Close() }() // it was only read
	page, err = html.Parse(response.Body)
	b.ts.Check(err)
	return response.StatusCode, page
}

// submit posts one field, which the page must accept.
func (b *browser) submit(site, path, field, value string) {
	if status, page := b.load(site, path, url.Values{field: {value}}); status != http.StatusOK {
		b.ts.Fatalf("%s: status %d: %s", path, status, mainText(page))
	}
}

// crawl notes every page that a site's home page leads to. It skips paths with an ID that has no title,
// because the other run could not be matched with them.
func (b *browser) crawl(name, site string, titles map[string]string) {
	titled := func(path string) string {
		return idInPath.ReplaceAllStringFunc(earlierSite.ReplaceAllString(path, ""), func(prefix string) string {
			for id, title := range titles {
				if strings.HasPrefix(id, prefix) {
					return title
				}
			}
			return prefix
		})
	}

	seen := map[string]bool{"/": true}
	for queue := []string{"/"}; len(queue) > 0; queue = queue[1:] {
		status, page := b.load(site, queue[0], nil)
		b.note(name+" "+titled(queue[0]), fmt.Sprintf("status %d\n%s", status, mainText(page)))

		for n := range page.Descendants() {
			link, _, _ := strings.Cut(attribute(n, "href"), "#")
			if n.Data != "a" || !strings.HasPrefix(link, "/") {
				continue
			}
			same := titled(link)
			if !seen[same] && !skippedPages.MatchString(same) && !otherLanguage.MatchString(same) && !idInPath.MatchString(same) {
				seen[same] = true
				queue = append(queue, link)
			}
		}
	}
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// mainText returns the text of a page's main element, with a line for each paragraph, row and list item.
func mainText(page *html.Node) string {
	isHidden := func(a html.Attribute) bool { return a.Key == "hidden" }
	var text strings.Builder
	var write func(n *html.Node, inRow bool)
	write = func(n *html.Node, inRow bool) {
		separator := ""
		switch {
		case n.Type == html.TextNode:
			text.WriteString(strings.ReplaceAll(n.Data, "\n", " "))
		case n.Data == "script" || n.Data == "style" || n.Data == "svg" || slices.ContainsFunc(n.Attr, isHidden):
			return
		case n.Data == "li" || n.Data == "tr":
			separator, inRow = "\n", true
		case n.Data == "bdi" || n.Data == "b" || n.Data == "span" || n.Data == "code" || n.Data == "time":
		case inRow || n.Data == "a" || n.Data == "small":
			separator = " "
		default:
			separator = "\n"
		}

		text.WriteString(separator)
		for child := range n.ChildNodes() {
			write(child, inRow)
		}
		text.WriteString(separator)
	}

	for n := range page.Descendants() {
		if n.Type == html.ElementNode && n.Data == "main" {
			write(n, false)
		}
	}
	return text.String()
}
