"""Prints the type stub of the module that uniffi generates, whose own annotations do not pass a type checker."""

import ast
import re
from collections.abc import Iterator
from importlib.metadata import distribution

HEADER = '''"""The types of the module that uniffi generates. Written by `write_stub.py`: do not edit.

Times and ages are in ms since 1970 UTC, days are counted from 1970-01-01.
"""

import datetime
import enum
import typing
'''

# uniffi does not annotate the fields of errors.
ERROR_FIELDS = {"code": "str", "expected": "int | None", "found": "int | None"}


def stub(source: str) -> Iterator[str]:
    """Yields the stub's lines."""
    yield HEADER
    public = [node for node in nest_variants(ast.parse(source).body) if isinstance(node, ast.ClassDef | ast.FunctionDef)]
    # An error is declared twice: first with its base, then with its variants.
    bases = {node.name: node.bases for node in reversed(public) if isinstance(node, ast.ClassDef)}
    for name, node in {node.name: node for node in public if not node.name.startswith("_")}.items():
        if isinstance(node, ast.ClassDef):
            yield from class_lines(node, ", ".join(map(ast.unparse, bases[name])))
            yield ""
        else:
            yield from function_lines(node)


def nest_variants(module: list[ast.stmt]) -> list[ast.stmt]:
    """Moves each class that the module assigns to an enum's attribute into that enum, under the attribute's name."""
    classes = {node.name: node for node in module if isinstance(node, ast.ClassDef)}
    variants: list[ast.stmt] = []
    for node in module:
        match node:
            case ast.Assign([ast.Attribute(ast.Name(owner), name)], ast.Name(variant)) if variant in classes:
                classes[variant].name = name
                classes[owner].body.append(classes[variant])
                variants.append(classes[variant])
    return [node for node in module if node not in variants]


def class_lines(node: ast.ClassDef, bases: str) -> Iterator[str]:
    yield f"class {node.name}({bases}):" if bases else f"class {node.name}:"
    variants = [member for member in node.body if isinstance(member, ast.ClassDef)]
    methods = [member for member in node.body if isinstance(member, ast.FunctionDef)]
    lines: list[str] = []
    if variants:
        lines += (line for line in fields(variants[0]) if all(line in fields(other) for other in variants))
        lines += (f"{variant.name}: type[_{variant.name.title()}]" for variant in variants)
    elif bases == "enum.Enum":
        lines += (ast.unparse(member) for member in node.body if isinstance(member, ast.Assign))
    elif bases != "typing.Protocol":
        lines += () if bases.endswith("Protocol") else fields(node)
        called = (method for method in methods if method.name == "__init__" or not method.name.startswith("_"))
        lines += (line for method in called for line in function_lines(method))
    yield from (f"    {line}" for line in lines or ["..."])
    for variant in variants:
        variant.name = f"_{variant.name.title()}"
        yield from class_lines(variant, node.name)


def fields(node: ast.ClassDef) -> list[str]:
    """Lists the fields of a record or variant, which are the parameters of its constructor."""
    constructors = (it.args for it in node.body if isinstance(it, ast.FunctionDef) and it.name == "__init__")
    return [parameter(one) for given in constructors for one in [*given.args[1:], *given.kwonlyargs]]


def function_lines(node: ast.FunctionDef) -> Iterator[str]:
    given = node.args
    defaults = [None] * (len(given.args) - len(given.defaults)) + given.defaults + given.kw_defaults
    pairs = zip([*given.args, *given.kwonlyargs], defaults, strict=True)
    parameters = [parameter(one) + (" = ..." if default else "") for one, default in pairs]
    if given.kwonlyargs:
        parameters.insert(len(given.args), "*")
    if given.vararg:
        parameters += ["*args: object", "**kwargs: object"]
    yield from (f"@{ast.unparse(decorator)}" for decorator in node.decorator_list)
    yield f"def {node.name}({', '.join(parameters)}) -> {type_text(node.returns) if node.returns else None}: ..."


def parameter(one: ast.arg) -> str:
    if one.arg in ("self", "cls"):
        return one.arg
    return f"{one.arg}: {type_text(one.annotation) if one.annotation else ERROR_FIELDS[one.arg]}"


def type_text(annotation: ast.expr) -> str:
    text = re.sub(r"^typing\.Optional\[(.*)]$", r"\1 | None", ast.unparse(annotation).replace("'", ""))
    return re.sub(r"\bTimestamp\b", "datetime.datetime", text.replace("typing.List", "list"))


if __name__ == "__main__":
    with open(str(distribution("medproof").locate_file("medproof/medproof_mobile.py")), encoding="utf-8") as module:
        print(*stub(module.read()), sep="\n")
