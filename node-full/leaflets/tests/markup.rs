//! The meaning of XHTML and SPL markup.

use crate::fixtures::{epi, outline, spl};
use medproof_core::leaflet::{MAX_TEXT_BYTES, Node};
use medproof_leaflets::convert;

fn check(cases: &[(&str, &str)]) {
    for (xhtml, expected) in cases {
        assert_eq!(outline(epi(xhtml)), *expected, "{xhtml}");
    }
}

#[test]
fn words_are_neither_glued_nor_split() {
    check(&[
        ("1<p>2</p>3<hr/>4<br/>5", "<p 1><p 2><p 3><p 4<break >5>"),
        ("<b>1</b><b>0</b><i> </i>m<span>g</span><p>&#160;</p>", "<p <bold 10> mg>"),
        ("<b>1<p>2</p></b>", "<p <bold 1>><p <bold 2>>"),
        ("1<span style='display:block'>2</span>", "<p 1<break >2>"),
        ("<pre>1\n2</pre><h1>A</h1><q>b</q>", "<p 1<break >2><h3 A><p “b”>"),
        ("&ge;5&nbsp;&micro;g<![CDATA[ & ]]>&lt;", "<p ≥5\u{a0}µg & <>"),
        ("<a href='javascript:x()' onclick='x()' style='color:red'>text</a>", "<p text>"),
        ("1<span style='display:none'> </span>", "<p 1>"),
        ("<p style='background:black'><span style='color:white'>1</span></p>", "<p 1>"),
        ("<span style='font-family:Symbol'>\u{f0a3}\u{f0b3}5\u{f06d}</span>g", "<p ≤≥5μg>"),
    ]);
}

#[test]
fn exponents_stay_raised() {
    for css in [
        "vertical-align:super",
        "vertical-align:top;font-size:70%",
        "/**/VERTICAL-ALIGN: 3.5pt !important",
        "position:relative;top:-.5em",
    ] {
        check(&[(&format!("10<span style='{css}'>9</span>"), "<p 10<superscript 9>>")]);
    }
    check(&[
        ("B<sub style='vertical-align:sub'>12</sub>", "<p B<subscript 12>>"),
        ("1<span style='vertical-align:-0.5pt'>0</span>", "<p 10>"),
        ("2<sup>3<sup>4</sup></sup>", "<p 2<superscript 3<superscript 4>>>"),
    ]);
}

#[test]
fn lists_keep_their_numbers() {
    check(&[
        ("<ol start='3'><li/><li value='9' type='I'/><li/></ol>", "<list <item3. ><itemIX. ><item10. >>"),
        ("<ol start='26' style='list-style:lower-alpha'><li/><li/></ol>", "<list <itemz. ><itemaa. >>"),
        ("<ol reversed=''><li/><li/></ol>", "<list <item2. ><item1. >>"),
        ("<ol><li/><ul><li>a</li></ul><span><li/></span></ol>", "<list <item1. <list <item <p a>>>><item2. >>"),
        ("<ol><li style='list-style:none;display:inline'>a</li><li/></ol>", "<p a><list <item1. >>"),
    ]);
    let items = "<caption>Steps</caption><item>a</item><item> <caption>7)</caption>b</item>";
    let list = spl(&format!("<text><list listType='ordered' styleCode='LittleRoman'>{items}</list></text>"));
    assert_eq!(outline(list), "<p <bold Steps>><list <itemi. <p a>><item7) <p b>>>");
}

#[test]
fn cells_keep_their_columns() {
    check(&[(
        "<table><caption>T</caption><thead><tr><td colspan='2' rowspan='3'>h</td></tr></thead>\
         <tfoot><tr><td>f</td></tr></tfoot><tr><td rowspan='0'/><td>1</td></tr><tr/></table>",
        "<p <bold T>><table <row <header-cell2x1 <p h>>><row <cell1x2 ><cell <p 1>>><row ><row <cell <p f>>>>",
    )]);
}

#[test]
fn footnotes_cannot_be_read_as_digits() {
    let text = "<text>10<footnoteRef IDREF='a'/> 20<footnote ID='a'>5 days</footnote> 3<footnote>4</footnote></text>";
    assert_eq!(outline(spl(text)), "<p 10<superscript [†1]> 20 [†1: 5 days] 3 [4]>");
}

#[test]
fn text_merges_up_to_the_limit_of_a_node() {
    let full = "药".repeat(MAX_TEXT_BYTES / 3);
    let leaflet = convert(epi(&format!("{full}品 <span>a</span>b")).as_bytes(), &[]).unwrap();
    assert_eq!(leaflet.document.blocks()[0].children, [Node::text(&full), Node::text("品 ab")]);
}
