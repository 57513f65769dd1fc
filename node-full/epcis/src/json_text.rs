//! Compact JSON serialization that preserves member order.

use crate::json::Json;
use std::fmt::{self, Write};

impl fmt::Display for Json<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("null"),
            Self::Bool(value) => write!(f, "{value}"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Text(text) => quoted(f, text),
            Self::List(elements) => joined(f, ['[', ']'], elements, |f, element| write!(f, "{element}")),
            Self::Object(members) => joined(f, ['{', '}'], members, |f, (key, member)| {
                quoted(f, key)?;
                write!(f, ":{member}")
            }),
        }
    }
}

fn joined<T>(
    f: &mut fmt::Formatter<'_>,
    [open, close]: [char; 2],
    parts: &[T],
    write: impl Fn(&mut fmt::Formatter<'_>, &T) -> fmt::Result,
) -> fmt::Result {
    f.write_char(open)?;
    for (index, part) in parts.iter().enumerate() {
        if index > 0 {
            f.write_char(',')?;
        }
        write(f, part)?;
    }
    f.write_char(close)
}

fn quoted(f: &mut fmt::Formatter<'_>, text: &str) -> fmt::Result {
    f.write_str(&serde_json::to_string(text).map_err(|_| fmt::Error)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pointer::JsonPath;

    #[test]
    fn json_round_trips() {
        for text in [r#"{"b":[1,2.5,-0.001,"\n\"é"],"a":{"x":null,"y":true},"e":[],"o":{}}"#, "1000000000000000000000"]
        {
            let json = Json::read(text, &JsonPath::Root(""), 4);
            assert_eq!(json.map(|json| json.to_string()).as_deref(), Ok(text));
        }
    }
}
