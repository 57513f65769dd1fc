//! JSON pointers (RFC 6901), formatted only when an error needs one.

use core::fmt;

/// The location of a value, as a linked list of steps back to the root.
#[derive(Clone, Copy, Debug)]
pub(crate) enum JsonPath<'t> {
    /// An already formatted pointer.
    Root(&'t str),
    /// A property of the parent object.
    Key(&'t JsonPath<'t>, &'t str),
    /// An element of the parent list.
    Index(&'t JsonPath<'t>, usize),
}

impl<'t> JsonPath<'t> {
    /// Returns the path of the property `key`.
    pub(crate) const fn key(&'t self, key: &'t str) -> Self {
        Self::Key(self, key)
    }

    /// Returns the path of the element at `index`.
    pub(crate) const fn index(&'t self, index: usize) -> Self {
        Self::Index(self, index)
    }
}

impl fmt::Display for JsonPath<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Root(pointer) => f.write_str(pointer),
            Self::Key(parent, key) => write!(f, "{parent}/{}", escaped(key)),
            Self::Index(parent, index) => write!(f, "{parent}/{index}"),
        }
    }
}

/// Escapes a key for use in a JSON pointer.
pub(crate) fn escaped(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pointer_escapes_its_keys() {
        let root = JsonPath::Root("/epcisBody/eventList/3");
        let list = root.key("ext:a/b~c");
        assert_eq!(list.index(0).to_string(), "/epcisBody/eventList/3/ext:a~1b~0c/0");
    }
}
