package formfill

import (
	"errors"
	"net/url"
	"strings"
	"testing"
)

const page = `<!doctype html><input autofocus>
<details><form method="post" action="/pay?x=1"><input type="hidden" name="who" value="ann"><input type="hidden" name="header" value="new">
<input name="part" value="1"><input name="part"><textarea name="why">old</textarea>
<select name="fund"><option value="a" selected>A</option><option>B</option></select>
<input type="checkbox" name="public" checked><input type="radio" name="way" value="in">
<input type="password" name="word"><input name="key"></form></details>
<form method="post" action="/pay"><input type="hidden" name="who" value="bob"><input name="part"></form>
<form action="/export"><input name="since"><button name="as" value="csv"></button></form>
<form action="/export"><input name="since"><button name="as" value="json"></button></form>`

func fill(t *testing.T, method, action, query string) (string, error) {
	t.Helper()
	values, err := url.ParseQuery(query)
	if err != nil {
		t.Fatal(err)
	}
	s := Submission{Method: method, Action: action, Values: values, Secret: "key", Renewed: "header", Message: "<p>No.</p>"}
	filled, err := Fill([]byte(page), s)
	return string(filled), err
}

func TestFillRestoresTheInputAsText(t *testing.T) {
	got, err := fill(t, "POST", "/pay", `who=ann&header=old&part=8o&part="><b>&why=</textarea><b>&fund=B&way=in&word=secret1&key=secret2`)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`<input/>`, `<details open="">`, `data-filled=""><div class="refused" tabindex="-1" autofocus=""><p>No.</p></div>`,
		`name="header" value="old"`, `<input name="part" value="8o"/><input name="part" value="&#34;&gt;&lt;b&gt;"/>`,
		`>&lt;/textarea&gt;&lt;b&gt;</textarea>`, `<option value="a">A</option><option selected="">B</option>`,
		`name="public"/>`, `value="in" checked=""`, `value="bob"/><input name="part"/>`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the page lacks %s:\n%s", want, got)
		}
	}
	if strings.Contains(got, "secret") {
		t.Errorf("the page has a secret:\n%s", got)
	}
}

func TestFillTellsFormsApart(t *testing.T) {
	got, err := fill(t, "GET", "/export", "since=8o&as=json")
	if want := `value="8o"/><button name="as" value="json"`; err != nil || !strings.Contains(got, want) {
		t.Errorf("the page lacks %s: %v\n%s", want, err, got)
	}

	for name, sent := range map[string][3]string{
		"a row that has gone": {"POST", "/pay", "who=cy&part=1"},
		"either of two":       {"GET", "/export", "since=8o"},
		"another method":      {"POST", "/export", "as=csv"},
	} {
		if _, err := fill(t, sent[0], sent[1], sent[2]); !errors.Is(err, ErrNoForm) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
