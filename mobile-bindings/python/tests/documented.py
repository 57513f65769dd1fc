# The check of `docs/en/library/python.md`, as it stands there: its types are checked, and
# `mobile-bindings/tests/documented.rs` holds it against the page. It wants real nodes, so no test runs it.
from pathlib import Path
from medproof import MedProof, Purpose, Replies

medproof = MedProof.connect(Path("chain.mpanchor").read_bytes(), ["https://node-a.example"], language="en", memory=Path("medproof.memory"))
answer = medproof.check("(01)09504000000011(21)T01(10)LOT-7A", Replies(purpose=Purpose.DISPENSER))
print(answer.tone, answer.headline, *answer.lines, sep="\n")
