package secure

import (
	"crypto/tls"
	"regexp"
	"slices"
	"strings"
)

// cipherSuite is a cipher suite of TLS 1.2 and before. It has OpenSSL's name, and the words that stand there for this suite and for others.
type cipherSuite struct {
	id       uint16
	name     string
	keywords string
}

// tls12Suites are the suites of crypto/tls, in OpenSSL's order.
var tls12Suites = []cipherSuite{
	{tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, "ECDHE-ECDSA-AES256-GCM-SHA384", "kECDHE ECDSA AES256 AESGCM TLSv1.2"},
	{tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, "ECDHE-RSA-AES256-GCM-SHA384", "kECDHE aRSA AES256 AESGCM TLSv1.2"},
	{tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, "ECDHE-ECDSA-CHACHA20-POLY1305", "kECDHE ECDSA CHACHA20 TLSv1.2"},
	{tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, "ECDHE-RSA-CHACHA20-POLY1305", "kECDHE aRSA CHACHA20 TLSv1.2"},
	{tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, "ECDHE-ECDSA-AES128-GCM-SHA256", "kECDHE ECDSA AES128 AESGCM TLSv1.2"},
	{tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, "ECDHE-RSA-AES128-GCM-SHA256", "kECDHE aRSA AES128 AESGCM TLSv1.2"},
	{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, "ECDHE-ECDSA-AES128-SHA256", "kECDHE ECDSA AES128 SHA256 TLSv1.2"},
	{tls.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, "ECDHE-RSA-AES128-SHA256", "kECDHE aRSA AES128 SHA256 TLSv1.2"},
	{tls.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, "ECDHE-ECDSA-AES256-SHA", "kECDHE ECDSA AES256 SHA1 TLSv1.0"},
	{tls.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA, "ECDHE-RSA-AES256-SHA", "kECDHE aRSA AES256 SHA1 TLSv1.0"},
	{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, "ECDHE-ECDSA-AES128-SHA", "kECDHE ECDSA AES128 SHA1 TLSv1.0"},
	{tls.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA, "ECDHE-RSA-AES128-SHA", "kECDHE aRSA AES128 SHA1 TLSv1.0"},
	{tls.TLS_RSA_WITH_AES_256_GCM_SHA384, "AES256-GCM-SHA384", "kRSA aRSA AES256 AESGCM TLSv1.2"},
	{tls.TLS_RSA_WITH_AES_128_GCM_SHA256, "AES128-GCM-SHA256", "kRSA aRSA AES128 AESGCM TLSv1.2"},
	{tls.TLS_RSA_WITH_AES_128_CBC_SHA256, "AES128-SHA256", "kRSA aRSA AES128 SHA256 TLSv1.2"},
	{tls.TLS_RSA_WITH_AES_256_CBC_SHA, "AES256-SHA", "kRSA aRSA AES256 SHA1 SSLv3"},
	{tls.TLS_RSA_WITH_AES_128_CBC_SHA, "AES128-SHA", "kRSA aRSA AES128 SHA1 SSLv3"},
}

// keywordSynonyms returns the words of suites that another word stands for. "" stands for all suites.
func keywordSynonyms(word string) []string {
	switch word {
	case "ALL", "DEFAULT", "HIGH":
		return []string{""}
	case "AES":
		return []string{"AES128", "AES256"}
	case "RSA":
		return []string{"kRSA"}
	case "ECDHE", "EECDH", "kEECDH", "ECDH":
		return []string{"kECDHE"}
	case "aECDSA":
		return []string{"ECDSA"}
	case "SHA":
		return []string{"SHA1"}
	case "TLSv1":
		return []string{"TLSv1.0", "SSLv3"}
	}
	return nil
}

// isOpenSSLOnly reports whether a word stands for a suite, or a group of suites, that OpenSSL has and crypto/tls does not have.
func isOpenSSLOnly(word string) bool {
	return regexp.MustCompile(`^(k|a)?(DHE|EDH|DH|DSS|ADH|AECDH|PSK|RSAPSK|DHEPSK|ECDHEPSK|SRP|AESCCM8?|CAMELLIA(128|256)?|ARIA(128|256|GCM)?|SHA384|NULL|eNULL|COMPLEMENTOFALL)$` +
		`|^((ECDHE|DHE|RSA|ECDSA|DSS|PSK|SRP|ADH|AECDH)-)*(AES-?(128|256)|CAMELLIA(128|256)|ARIA(128|256)|CHACHA20|NULL)(-(GCM|CCM8?|CBC|POLY1305|SHA|SHA256|SHA384|MD5))*$`).MatchString(word)
}

func (s cipherSuite) hasKeyword(word string) bool {
	if word == s.name || slices.Contains(strings.Fields(s.keywords), word) {
		return true
	}
	return slices.ContainsFunc(keywordSynonyms(word), func(w string) bool { return w == "" || s.hasKeyword(w) })
}

// matches reports whether a suite has all words, which are joined by '+'.
func (s cipherSuite) matches(words string) bool {
	for word := range strings.SplitSeq(words, "+") {
		if !s.hasKeyword(word) {
			return false
		}
	}
	return true
}

// parseCiphers parses a list in OpenSSL's language. Its words add suites, remove them (-), ban them (!), or move them to the end (+). ok is
// false if OpenSSL would find no suite in the list.
func parseCiphers(text string) (chosen []cipherSuite, ok bool) {
	left := slices.Clone(tls12Suites) // suites that are not banned
	others := false                   // the list also has suites that only OpenSSL knows
	for _, item := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(":,; ", r) }) {
		op, words := item[0], item
		if strings.ContainsRune("!-+", rune(op)) {
			words = item[1:]
		} else {
			op = 0
		}
		fit := func(s cipherSuite) bool { return s.matches(words) }
		switch op {
		case '!':
			left = slices.DeleteFunc(left, fit)
			chosen = slices.DeleteFunc(chosen, fit)
			others = others && words != "ALL"
		case '-':
			chosen = slices.DeleteFunc(chosen, fit)
			others = others && words != "ALL"
		case '+':
			moveToEnd(chosen, fit)
		default:
			others = others || !slices.ContainsFunc(tls12Suites, fit) && isOpenSSLOnly(words)
			for _, s := range left {
				if fit(s) && !slices.Contains(chosen, s) {
					chosen = append(chosen, s)
				}
			}
			if words == "@STRENGTH" {
				moveToEnd(chosen, func(s cipherSuite) bool { return s.hasKeyword("AES128") })
			}
		}
	}
	return chosen, others || len(chosen) > 0
}

// moveToEnd moves the suites that fit behind the others.
func moveToEnd(list []cipherSuite, fit func(cipherSuite) bool) {
	slices.SortStableFunc(list, func(a, b cipherSuite) int {
		switch {
		case fit(a) == fit(b):
			return 0
		case fit(a):
			return 1
		}
		return -1
	})
}

// tls13Suites are the suites of TLS 1.3, in the order of their numbers. crypto/tls has the first three.
var tls13Suites = []string{"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_CCM_SHA256", "TLS_AES_128_CCM_8_SHA256"}

// parseTLS13Suites parses tls-ciphersuites. ok is false if OpenSSL knows none of them.
func parseTLS13Suites(text string) (ids []uint16, ok bool) {
	for name := range strings.SplitSeq(text, ":") {
		if i := slices.Index(tls13Suites, strings.TrimSpace(name)); i >= 0 {
			ids = append(ids, tls.TLS_AES_128_GCM_SHA256+uint16(i))
		}
	}
	return ids, len(ids) > 0
}
