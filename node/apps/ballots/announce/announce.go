// Package announce puts a ballot's outcome, deadline and caveats into words. The console, the member's
// page, the projector, emails and minutes all show these sentences, so that they cannot disagree.
//
// Start with [Outcome], [Deadline] and [Caveats]. Package sentence renders their results in a language.
//
// This package is internal to pyvnode, and can change with every release.
package announce

import "pyvnode/node/apps/ballots/announce/sentence"

// Sentence is a sentence that is not in any language yet.
type Sentence = sentence.Sentence

// say returns a sentence in a neutral tone.
func say(key string, values ...any) Sentence { return sentence.Say(sentence.Neutral, key, values...) }
