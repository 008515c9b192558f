// Package search finds the sections of the manual that answer a reader's question.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Build] applies all rules in advance: it stems the words, expands the synonyms, and weighs each term
// in each section with BM25F. The resulting [Index] is only a set of tables. A search looks the query's
// words up in them and adds the points, so the browser can do the same with the index in JSON, and needs
// no stemmer, synonyms or weights of its own.
//
// Three files describe the words that readers use:
//
//   - terms.txt lists the stop words, and the words and phrases that mean exactly the same.
//   - synonyms.txt lists words with similar meanings.
//   - keywords.txt lists the subjects of single sections, where the manual has other words for them.
//
// If a question does not find its answer, first see whether the section's heading can say it better.
// Otherwise add a synonym, which helps every section. Keywords come last.
package search
