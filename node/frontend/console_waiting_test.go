package frontend_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

// addCatchAllRules lets a book take all money in as gifts, and all money out as payments.
func addCatchAllRules(t *testing.T, s *webtest.Site, c *http.Client, book string) {
	t.Helper()
	s.Post(c, book+"/import/rules", "do", "save", "says", "*", "way", "in", "what", "gift").Want(t, http.StatusSeeOther)
	s.Post(c, book+"/import/rules", "do", "save", "says", "*", "way", "out", "what", "payment").Want(t, http.StatusSeeOther)
}

func firstLineRef(page webtest.Answer) string {
	return regexp.MustCompile(`b-[0-9a-f]{20}`).FindString(page.Text)
}

func TestWaitingLines(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	book := s.Post(c, "/books/new", "title", "Relief", "currency", "GBP", "header", s.Get(c, "/books/new").Value(t, "header")).Header.Get("Location")
	inbox, rules := book+"/register", book+"/import/rules"
	const file = "date,payee,amount\n2025-03-01," + webtest.PlantedName + ",30\n2025-03-02," + webtest.PlantedName + ",7\n2025-03-03,Ann,9\n2025-03-04,Shop,-5\n"
	s.Upload(c, book+"/import/write", file, "account", "Bank").Want(t, http.StatusSeeOther)
	s.WaitFor(c, book+"/import", "Answer them")

	// A refused answer, and a split that does not add up, come back as typed.
	list := s.Get(c, inbox).Want(t, http.StatusOK, "Plantagenet")
	webtest.CheckPage(t, inbox, list.Text)
	line := firstLineRef(list)
	editor := inbox + "/" + line
	s.Post(c, inbox, "line", line, "seen-"+line, "", "filled-"+line, "", "who-"+line, "Typed Name",
		"category-"+line, "gift/Donations/", "fund-"+line, "Wells").Want(t, http.StatusUnprocessableEntity, "Wells", "Typed Name")
	split := func(rest string) webtest.Answer {
		return s.Post(c, editor, "who", webtest.PlantedName, "who", webtest.PlantedName,
			"amount", "20", "what", "gift", "account", "", "amount", rest, "what", "income", "account", "Other income")
	}
	webtest.CheckPage(t, inbox, split("11").Want(t, http.StatusUnprocessableEntity, "add up to 31.00", `value="11"`).Text)
	split("10").Want(t, http.StatusSeeOther)
	s.WaitFor(c, inbox, "3 lines are waiting")

	// Erasing the donor removes their rule and the text of their other bank line. The line's date and
	// amount stay.
	s.Post(c, rules, "do", "save", "says", webtest.PlantedName, "way", "out", "what", "skip").Want(t, http.StatusSeeOther)
	s.Post(c, rules, "do", "delete", "number", "1", "was", "another rule").Want(t, http.StatusBadRequest)
	was := s.Get(c, rules+"?rule=1").Value(t, "was")
	webtest.CheckPage(t, rules, s.Post(c, rules, "number", "1", "was", was, "says", "ann", "way", "in", "what", "gift").
		Want(t, http.StatusOK, "It matches 1 waiting line").Text)
	people := regexp.MustCompile(`/voters/person/[0-9a-f-]{36}`).FindAllString(s.Post(c, "/voters", "find", "Plantagenet").Text, -1)
	s.Post(c, people[1]+"/forget", "sure", "yes")
	// The second part of their split line is another entry, which was not erased.
	_, waiting, _ := strings.Cut(s.Get(c, inbox).Want(t, http.StatusOK, "3 lines are waiting").Text, `class="unbooked`)
	waiting, _, _ = strings.Cut(waiting, "</table>")
	if text := waiting + s.Get(c, rules).Text; strings.Contains(text, "Plantagenet") {
		t.Errorf("the name remains:\n%s", text)
	}

	erased := firstLineRef(webtest.Answer{Text: waiting})
	s.Post(c, inbox+"/"+erased, "amount", "7", "what", "gift", "account", "").Want(t, http.StatusSeeOther)
	s.WaitFor(c, inbox, "2 lines are waiting")

	api := s.As("script", users.Treasurer)
	group := regexp.MustCompile(`"group": ?("\w+")`).FindStringSubmatch(api.Get(book[1:]+"/waiting").Want(t, http.StatusOK).Text)[1]
	api.Send(http.MethodPost, book[1:]+"/waiting", `{"accept":[`+group+`],"parts":[{"what":"gift","amount":"4"}]}`).Want(t, http.StatusUnprocessableEntity, "add up to 4.00")
	api.Send(http.MethodPost, book[1:]+"/waiting", `{"accept":[`+group+`],"parts":[{"what":"gift","amount":"4"},{"what":"gift","amount":"5"}]}`).Want(t, http.StatusOK, `"booked":1`)
	api.Send(http.MethodPut, book[1:]+"/rules", `{"dry_run":true,"rules":[{"says":"shop","way":"out"}]}`).Want(t, http.StatusOK, `"matches":[1,0`)
	api.Get(book[1:]+"/rules").Want(t, http.StatusOK, `"rules":[]`, `"origin":"starter"`)

	s.Post(c, "/voters/lock").Want(t, http.StatusSeeOther)
	if locked := api.Get(book[1:] + "/waiting"); !strings.Contains(locked.Text, "locked") {
		t.Errorf("with a locked vault: %s", locked.Text)
	}
	s.Get(c, inbox).Want(t, http.StatusOK, "Unlock private details")
	s.Get(c, book+"/inbox").Want(t, http.StatusOK, "1 line needs your answer")
	s.Get(c, book+"/report/receipts").Want(t, http.StatusOK, "1 statement line still waits")
	s.KeepsSecret("Plantagenet")
}

func TestAnsweringSimilarLinesKeepsEdits(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	book := s.Post(c, "/books/new", "title", "Relief", "currency", "GBP", "header", s.Get(c, "/books/new").Value(t, "header")).Header.Get("Location")
	const file = "date,payee,amount\n2025-03-01,Ida,30\n2025-03-02,Tom,7\n2025-03-03,Ann,9\n2025-03-04,Shop,-5\n"
	s.Upload(c, book+"/import/write", file, "account", "Bank").Want(t, http.StatusSeeOther)
	s.WaitFor(c, book+"/import", "Answer them")

	register := book + "/register"
	page := s.Get(c, register)
	set := regexp.MustCompile(`name="answer" value="(\w+)"`).FindStringSubmatch(page.Text)[1]
	refs := regexp.MustCompile(`name="line" value="([\w-]+)"`).FindAllStringSubmatch(page.Text, -1)
	form := []string{"answer", set, "category-" + set, "gift/Donations/", "fund-" + set, "General"}
	for i, typed := range []struct{ who, category, fund string }{
		{"Ida Marsh", "", "General"},
		{"Tom", "income/Interest/", "General"},
		{"Ann", "", ""},
		{"Corner Shop", "payment/Spending/Rent", "General"}, // not in the set
	} {
		ref := refs[i][1]
		form = append(form, "line", ref, "seen-"+ref, page.Value(t, "seen-"+ref), "filled-"+ref, page.Value(t, "filled-"+ref),
			"who-"+ref, typed.who, "category-"+ref, typed.category, "fund-"+ref, typed.fund)
	}
	s.Post(c, register, form...).Want(t, http.StatusOK)
	s.WaitFor(c, register, "1 line is waiting")

	text := strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(s.Get(c, register).Text, " ")), " ")
	for _, want := range []string{"Ida Marsh Donations General", "Tom Interest General"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in: %s", want, text)
		}
	}
}

func TestRegisterAnswersCandidates(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	book := s.Post(c, "/books/new", "title", "Relief", "currency", "GBP", "header", s.Get(c, "/books/new").Value(t, "header")).Header.Get("Location")
	give := func(donor string, more ...string) webtest.Answer {
		typed := []string{"amount", "10", "date", "2025-03-01", "donor", donor, "to", "Bank", "do", "write"}
		typed = append(typed, "header", s.Get(c, "/books/new").Value(t, "header"))
		return s.Post(c, book+"/do/donate", append(s.Get(c, book+"/do/donate").FilledForm(t, typed...), more...)...)
	}
	give("Ida Marsh").Want(t, http.StatusSeeOther)

	const file = "date,payee,amount\n2025-03-01,Ida Marsh,10\n2025-03-02,Tom Reed,10\n2025-03-03,Ann Lee,10\n"
	s.Upload(c, book+"/import/write", file, "account", "Bank", "left", "-").Want(t, http.StatusSeeOther)
	s.WaitFor(c, book+"/import", "Answer them")
	register := book + "/register"
	page := s.Get(c, register).Want(t, http.StatusOK, "It may be the same money as", "<bdi>Tom Reed</bdi>, <bdi>Ann Lee</bdi>")
	webtest.CheckPage(t, register, page.Text)
	if strings.Contains(page.Text, " checked") {
		t.Error("a candidate is preselected")
	}

	var refs, form []string
	for _, found := range regexp.MustCompile(`name="line" value="([\w-]+)"`).FindAllStringSubmatch(page.Text, -1) {
		ref := found[1]
		refs = append(refs, ref)
		form = append(form, "line", ref, "seen-"+ref, page.Value(t, "seen-"+ref), "filled-"+ref, page.Value(t, "filled-"+ref),
			"who-"+ref, []string{"Ida Marsh", "Tom Reed", "Ann Lee"}[len(refs)-1])
	}
	s.Post(c, register, append(form, "none", "ticked", "tick", refs[1], "tick", refs[2], "category-ticked", "gift/Donations/")...).Want(t, http.StatusSeeOther)
	s.WaitFor(c, register, "1 line is waiting")
	s.Post(c, register, append(form, "accept", refs[0])...).Want(t, http.StatusSeeOther)
	s.WaitFor(c, register, "30.00")

	webtest.CheckPage(t, book, give("Tom Reed").Want(t, http.StatusUnprocessableEntity, "Which is it?", refs[1]).Text)
	give("Tom Reed", "same-as", refs[1]).Want(t, http.StatusSeeOther)
	if text := s.Get(c, register).Text; strings.Contains(text, "40.00") || strings.Contains(text, "is waiting") {
		t.Errorf("the typed gift counts twice, or a line waits:\n%s", text)
	}
}
