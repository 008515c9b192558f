package ballots

import (
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// answerWords lists the usual answers to a motion, by role. A trailing "?" marks a phrase that can
// also begin a label with another meaning, as in "No confidence" or "Reject the offer".
var answerWords = [roleCount]string{
	roleFor: `yes, aye, yea, yay, y?, for?, in favour, in favor, pro?, agree, agreed, i agree, approve?, i approve?, accept?,
		i accept?, adopt?, support?, i support?,
		oui, pour?, favorable, d'accord, j'approuve?, approuver?, accepter?, adopter?,
		sí?, a favor, de acuerdo, apruebo?, aprobar?, aceptar?,
		ja, dafür, für?, zustimmung, zustimmen, stimme zu, ich stimme zu, einverstanden, annehmen?, annahme?,
		evet, kabul?, lehte, onay?, katılıyorum,
		نعم, مع?, موافق, أوافق, موافقة, مؤيد, أؤيد,
		ہاں, جی ہاں, حق میں, منظور?, حمایت?, متفق,
		sim, favorevole, voor?, tak?, ano?, да, за?`,
	roleAgainst: `no?, nay, n?, against, not in favour, not in favor, con?, contra, disagree, i disagree, do not agree, i do not agree,
		do not approve?, disapprove?, oppose?, opposed, reject?, i reject?, decline?,
		non?, contre, défavorable, pas d'accord, rejeter?, rejet?, refuser?,
		en contra, en desacuerdo, rechazo?, rechazar?,
		nein, dagegen, gegen, ablehnung?, ablehnen?, stimme nicht zu, ich stimme nicht zu, nicht einverstanden,
		hayır, ret?, aleyhte, karşı?, katılmıyorum,
		لا?, ضد, غير موافق, لا أوافق, معارض, أعارض, أرفض?, رفض?,
		نہیں, جی نہیں, خلاف, مخالف, مخالفت, مخالفت میں, نامنظور,
		não?, contrario, nee, tegen, nej, nie?, ne?, нет, против`,
	roleAbstain: `abstain, i abstain, abstained, abstention, abstentions, je m'abstiens, s'abstenir, abstención, me abstengo, abstenerse,
		enthaltung, enthalten, stimmenthaltung, ich enthalte mich, çekimser,
		امتناع, ممتنع, أمتنع, غیر جانبدار, اجتناب, abstenção, astenuto, onthouding`,
}

// certainty says how clearly a label names a role.
type certainty int

const (
	unknown certainty = iota
	possible
	certain
)

type answerWord struct {
	role      int
	ambiguous bool
}

var answerIndex = sync.OnceValue(func() map[string]answerWord {
	index := map[string]answerWord{}
	for role, list := range answerWords {
		for phrase := range strings.SplitSeq(list, ",") {
			index[strings.Join(plainWords(phrase), " ")] = answerWord{role, strings.HasSuffix(phrase, "?")}
		}
	}
	return index
})

// recogniseAnswer returns the role that a label names in its first clause, as in "No, keep it".
func recogniseAnswer(label string) (role int, _ certainty) {
	label = strings.TrimLeftFunc(label, func(r rune) bool { return !unicode.IsLetter(r) })
	label = strings.ReplaceAll(label, " - ", ",")
	if end := strings.IndexAny(label, ",:;!(/–—،؛"); end >= 0 {
		label = label[:end]
	}
	const longestPhrase = 4 // words
	words := plainWords(label)
	for n := min(len(words), longestPhrase); n > 0; n-- {
		word, ok := answerIndex()[strings.Join(words[:n], " ")]
		switch {
		case !ok:
		case word.ambiguous && n < len(words):
			return word.role, possible
		default:
			return word.role, certain
		}
	}
	return 0, unknown
}

// plainWords splits a text into words without case or accents.
func plainWords(text string) []string {
	text = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, norm.NFD.String(foldLabel(text)))
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
