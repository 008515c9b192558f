package cards

import (
	"io"
	"strings"

	"golang.org/x/text/language"

	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/text/sheet"
)

// reminderColumns are the headings of the reminders file. They use the names that most mail merge
// programs recognise automatically.
var reminderColumns = []string{
	"Name", "E-mail Address", "Subject", "Greeting", "Text", "Address 1", "Address 2", "Postal Code", "City", "State", "Country", "Telephone", "Telephone 2", "Number", "Language",
}

// Reminder is a message to a voter who has not voted yet. It contains no code: a voter who lost
// their card gets a new one.
type Reminder struct {
	Subject, Greeting string
	Sentences         []string
}

// Text joins the sentences on one line, because some mail merge programs cannot handle line breaks.
func (r *Reminder) Text() string { return strings.Join(r.Sentences, " ") }

// remind returns a voter's reminder. A proxy holder is reminded of the votes they hold.
func (a *About) remind(in localizer, v *Voter) *Reminder {
	r := &Reminder{Subject: in.Plain("reminder.subject", "Title", a.Title), Greeting: in.Plain("reminder.greeting", "Name", v.Person.Name)}
	say := func(said bool, key string, pairs ...any) {
		if said {
			r.Sentences = append(r.Sentences, in.Plain(key, pairs...))
		}
	}
	say(a.Test, "letter.test")
	held := len(v.Holds) > 0
	say(!held, "reminder.missing", "Title", a.Title)
	say(held, "reminder.held", "Names", strings.Join(v.Holds, ", "), "Title", a.Title)
	if deadline := sentence.Deadline(sentence.Schedule{Text: a.Closes, Zone: a.Zone}, a.Autoclose); deadline != nil {
		r.Sentences = append(r.Sentences, sentence.Plain(in.Texts, deadline))
	}
	say(v.Desk != "", "reminder.desk", "Desk", v.Desk)
	say(v.Desk == "" && a.Page != "" && !held, "reminder.page", "Page", a.pageFor(v))
	say(v.Desk == "" && (a.Page == "" || held), "reminder.card")
	say(a.Contact != "", "reminder.contact", "Contact", a.Contact)
	say(v.Desk == "", "reminder.never")
	say(true, "reminder.meanwhile")
	return r
}

// WriteReminders writes a line for each voter as CSV, for a mail merge.
func WriteReminders(to io.Writer, about *About, voters []Voter) error {
	t, err := sheet.New(to, reminderColumns...)
	if err != nil {
		return err
	}
	languages := localizers{}
	for i := range voters {
		v := &voters[i]
		p, in := &v.Person, languages.of(about.spokenBy(v))
		r := about.remind(in, v)
		if err := t.Row(p.Name, p.Email, r.Subject, r.Greeting, r.Text(), p.Address, p.Address2, p.Zip, p.City, p.Territory, p.Country, p.Phone, p.Phone2, p.Number, in.Lang); err != nil {
			return err
		}
	}
	return t.Flush()
}

// ReminderSheets writes a letter for each voter, with the address placed for a window envelope.
func ReminderSheets(to io.Writer, about *About, voters []Voter) error {
	if err := render(to, "head", about); err != nil {
		return err
	}
	languages := localizers{}
	for i := range voters {
		in := languages.of(about.spokenBy(&voters[i]))
		if err := render(to, "reminder", printedReminder{in, about, &voters[i], about.remind(in, &voters[i])}); err != nil {
			return err
		}
	}
	return render(to, "foot", nil)
}

// printedReminder is the data for the letter template.
type printedReminder struct {
	localizer
	*About
	*Voter
	*Reminder
}

// localizers caches a localizer per language, because lookups are slow.
type localizers map[language.Tag]localizer

func (s localizers) of(tag language.Tag) localizer {
	if _, ok := s[tag]; !ok {
		s[tag] = speak(tag)
	}
	return s[tag]
}
