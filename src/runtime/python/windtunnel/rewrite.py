"""Compiles a fragment so that it awaits where it would block. All lines keep their numbers.

A call that may block, `f(x)`, becomes `await __awaitable__(f)(x)`. Its name only makes it a candidate:
whether `f` has an async variant is decided when it is called.
"""

import ast
import copy
import warnings

from . import async_variants, blocking

# The names that rewritten code needs.
BUILTINS = {
    "__awaitable__": async_variants.awaitable,
    "__original__": async_variants.original,
    "__variant__": async_variants.variant,
}

_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
# In these, `await` is not allowed, or would change the meaning.
_SCOPES = (*_FUNCTIONS, ast.ClassDef, ast.Lambda, ast.GeneratorExp)


def parse(code):
    """Returns the syntax tree of a fragment that was compiled before, and does not repeat its warnings."""
    with warnings.catch_warnings(action="ignore"):
        return ast.parse(code)


def called_name(node):
    """Returns `f` for the calls `f()` and `x.f()`, and None for other nodes."""
    if isinstance(node, ast.Call):
        return getattr(node.func, "id", None) or getattr(node.func, "attr", None)
    return None


def own_nodes(scope):
    """Returns the nodes in the body of a module or function, without the insides of nested scopes."""
    nodes = list(scope.body)
    for node in nodes:
        if not isinstance(node, _SCOPES):
            nodes.extend(ast.iter_child_nodes(node))
    return nodes


def _call(name, argument):
    return ast.Call(ast.Name(name, ast.Load()), [argument], [])


class Rewriter(ast.NodeTransformer):
    """Compiles the fragments of one program, and remembers which of their functions may block."""

    def __init__(self):
        self._blocking = set(blocking.NAMES)
        # The names whose calls are awaited in the scope that is being visited.
        self._awaited = self._blocking

    def compile(self, code, filename):
        """Returns a code object, which gives a coroutine if it awaits. Raises SyntaxError."""
        tree = ast.parse(code, filename)
        _make_nonlocals_global(tree)
        self._find_blocking(tree)
        self._awaited = self._blocking
        tree = ast.fix_missing_locations(self.visit(tree))
        return compile(tree, filename, "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)

    def _blocks(self, function):
        nodes = own_nodes(function)
        is_generator = any(isinstance(node, (ast.Yield, ast.YieldFrom)) for node in nodes)
        return not is_generator and any(called_name(node) in self._blocking for node in nodes)

    def _find_blocking(self, tree):
        functions = [
            (parent.name if node.name == "__init__" and isinstance(parent, ast.ClassDef) else node.name, node)
            for parent in ast.walk(tree)
            for node in ast.iter_child_nodes(parent)
            if isinstance(node, ast.FunctionDef)
        ]
        while found := {name for name, node in functions if self._blocks(node)} - self._blocking:
            self._blocking |= found

    def _visit_scope(self, node, awaited=frozenset()):
        outer = self._awaited
        self._awaited = awaited
        self.generic_visit(node)
        self._awaited = outer
        return node

    visit_ClassDef = visit_Lambda = visit_GeneratorExp = _visit_scope

    def _visit_coroutine(self, node, awaited):
        # Decorators and default values belong to the scope around it, and stay as they are.
        node.body = self._visit_scope(ast.Module(node.body, []), awaited).body
        return node

    def visit_AsyncFunctionDef(self, node):
        return self._visit_coroutine(node, blocking.NAMES_IN_COROUTINES)

    def visit_FunctionDef(self, node):
        if not self._blocks(node):
            return self._visit_scope(node)
        # The variant has the same name, so that tracebacks show that name. It comes second, because the
        # original's decorators and default values may use what the name meant before, as `@x.setter` does.
        variant = ast.AsyncFunctionDef(node.name, node.args, node.body, [], type_params=node.type_params)
        variant = self._visit_coroutine(ast.copy_location(copy.deepcopy(variant), node), self._blocking)
        variant.args.defaults = []
        variant.args.kw_defaults = [None] * len(variant.args.kwonlyargs)
        variant.decorator_list.append(_call("__variant__", ast.Name(node.name, ast.Load())))
        node.decorator_list.append(ast.Name("__original__", ast.Load()))
        return [self._visit_scope(node), variant]

    def visit_Await(self, node):
        # What is awaited already does not block.
        self.generic_visit(node.value)
        return node

    def visit_Call(self, node):
        self.generic_visit(node)
        if called_name(node) not in self._awaited:
            return node
        node.func = ast.copy_location(_call("__awaitable__", node.func), node.func)
        return ast.copy_location(ast.Await(node), node)


def _make_nonlocals_global(tree):
    """Articles print the body of a function without its head. Its variables are then global."""

    class Globalise(ast.NodeTransformer):
        def visit_Nonlocal(self, node):
            return ast.copy_location(ast.Global(node.names), node) if node in outermost else node

    functions = [node for node in own_nodes(tree) if isinstance(node, _FUNCTIONS)]
    outermost = {node for function in functions for node in own_nodes(function)}
    Globalise().visit(tree)
