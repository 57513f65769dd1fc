"""What a scanner's key strokes become under another keyboard layout, and back (format.md section 13, tolerant 3)."""

from __future__ import annotations

import string

AMERICAN = " !\"#$%&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[\\]^_`abcdefghijklmnopqrstuvwxyz{|}~"
GERMAN = " !Ä§$%/ä)=(`,ß.-0123456789Öö;´:_\"ABCDEFGHIJKLMNOPQRSTUVWXZYü#+&?^abcdefghijklmnopqrstuvwxzyÜ'*°"
FRENCH = " 1%3457ù908+;):!à&é\"'(-è_çMm.=/§2QBCDEFGHIJKL?NOPARSTUVZXYW^*$6°²qbcdefghijkl,noparstuvzxyw¨µ£~"

# The first 14 show digits without the shift key.
LAYOUTS = (
    GERMAN,
    ' +à*ç%/ä)=(`,\'.-0123456789éö;^:_"ABCDEFGHIJKLMNOPQRSTUVWXZYü$¨&?§abcdefghijklmnopqrstuvwxzyè£!°',  # Swiss German
    ' +ä*ç%/à)=(`,\'.-0123456789öé;^:_"ABCDEFGHIJKLMNOPQRSTUVWXZYè$¨&?§abcdefghijklmnopqrstuvwxzyü£!°',  # Swiss French
    ' !°£$%/à)=(^,\'.-0123456789çò;ì:_"ABCDEFGHIJKLMNOPQRSTUVWXYZèù+&?\\abcdefghijklmnopqrstuvwxyzé§*|',  # Italian
    ' !¨·$%/´)=(¿,\'.-0123456789Ññ;¡:_"ABCDEFGHIJKLMNOPQRSTUVWXYZ`ç+&?ºabcdefghijklmnopqrstuvwxyz^Ç*ª',  # Spanish
    ' ![#$%/{)=(¡,\'.-0123456789Ññ;¿:_"ABCDEFGHIJKLMNOPQRSTUVWXYZ´}+&?|abcdefghijklmnopqrstuvwxyz¨]*°',  # Latin American
    ' !ª#$%/º)=(»,\'.-0123456789Çç;«:_"ABCDEFGHIJKLMNOPQRSTUVWXYZ+~´&?\\abcdefghijklmnopqrstuvwxyz*^`|',  # Portuguese
    ' !^#$%&~()*+,-.;0123456789Çç<=>:@ABCDEFGHIJKLMNOPQRSTUVWXYZ´][¨_\'abcdefghijklmnopqrstuvwxyz`}{"',  # Brazilian
    ' !Ä#¤%/ä)=(`,+.-0123456789Öö;´:_"ABCDEFGHIJKLMNOPQRSTUVWXYZå\'¨&?§abcdefghijklmnopqrstuvwxyzÅ*^½',  # Swedish
    ' !Æ#¤%/æ)=(`,+.-0123456789Øø;\\:_"ABCDEFGHIJKLMNOPQRSTUVWXYZå\'¨&?|abcdefghijklmnopqrstuvwxyzÅ*^§',  # Norwegian
    ' !Ø#¤%/ø)=(`,+.-0123456789Ææ;´:_"ABCDEFGHIJKLMNOPQRSTUVWXYZå\'¨&?½abcdefghijklmnopqrstuvwxyzÅ*^§',  # Danish
    ' !@£$%&\'()*+,-./0123456789:;<=>?"ABCDEFGHIJKLMNOPQRSTUVWXYZ[#]^_`abcdefghijklmnopqrstuvwxyz{~}¬',  # British
    ' !Ć#$%/ć)=(*,\'.-0123456789Čč;+:_"ABCDEFGHIJKLMNOPQRSTUVWXZYšžđ&?¸abcdefghijklmnopqrstuvwxzyŠŽĐ¨',  # Croatian
    ' !İ^+%/i)=(_ö*ç.0123456789ŞşÖ-Ç:\'ABCDEFGHIJKLMNOPQRSTUVWXYZğ,ü&?"abcdefghıjklmnopqrstuvwxyzĞ;Üé',  # Turkish
    FRENCH,
    ' 1%3457ù908_;):=à&é"\'(§è!çMm.-/+2QBCDEFGHIJKL?NOPARSTUVZXYW^µ$6°²qbcdefghijkl,noparstuvzxyw¨£*³',  # Belgian
    ' \'Á+!%=á)Ö(Ó,ü.-ö123456789Éé?ó:_"ABCDEFGHIJKLMNOPQRSTUVWXZYőűú/Ü0abcdefghijklmnopqrstuvwxzyŐŰÚ§',  # Hungarian
    ' 1!3457§908ˇ,=.-é+ěščřžýáí"ů?´:_2ABCDEFGHIJKLMNOPQRSTUVWXZYú¨)6%;abcdefghijklmnopqrstuvwxzy/\'(°',  # Czech
    ' 1!3457§908ˇ,=.-é+ľščťžýáí"ô?´:_2ABCDEFGHIJKLMNOPQRSTUVWXZYúňä6%;abcdefghijklmnopqrstuvwxzy/)(°',  # Slovak
)
WITH_DIGITS = 14
# The Hungarian, Czech and Slovak keyboards also exist with Y and Z in their American places.
WITH_QWERTY = LAYOUTS[-3:]

_NAMES = {GERMAN: "keyboard-qwertz", FRENCH: "keyboard-azerty"}
_Y_Z = str.maketrans("YZyz", "ZYzy")
_BACK = [
    (_NAMES.get(layout, "keyboard-other"), dict(zip(shown, AMERICAN, strict=True)))
    for layout in LAYOUTS
    for shown in ([layout, layout.translate(_Y_Z)] if layout in WITH_QWERTY else [layout])
]


def keyboard_repairs(text: str, readable: bool) -> list[tuple[str, str]]:
    """Each text that was meant, if the keyboard was another one, with its repair."""
    meant: dict[str, str] = {text: ""}
    if not readable or _may_be_swapped(text):
        meant.setdefault(_swap_case(text), "caps-lock")
    for name, back in _BACK[: WITH_DIGITS if text[:1] in tuple(string.digits) else None]:
        if all(character in back or character < " " for character in text):
            meant.setdefault("".join(back.get(character, character) for character in text), name)
    return [(name, other) for other, name in meant.items() if name]


def _may_be_swapped(text: str) -> bool:
    """Whether a readable text looks as if Caps Lock had been on."""
    if text.startswith("("):
        return has_small(text) and not any(character in string.ascii_uppercase for character in text)
    front = ""
    if text[:1] in tuple(string.ascii_letters):
        front = "/".join(text.split("/")[:3])
    return has_small(text) and not has_small(front)


def has_small(text: str) -> bool:
    return any(character in string.ascii_lowercase for character in text)


def _swap_case(text: str) -> str:
    return "".join(character.swapcase() if character.isascii() else character for character in text)
