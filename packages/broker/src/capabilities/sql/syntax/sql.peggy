// RocketMQ's SQL92 filter expressions (broker.md 6.8). `npm run generate` compiles this to sql.gen.ts.
// @source SelectorParser.jj
{{
  const chain = (first, rest) => rest.reduce((left, build) => build(left), first);
  const join = (kind, first, rest) => (rest.length === 0 ? first : { kind, at: first.at, parts: [first, ...rest] });
  const unquote = (text) => text.slice(1, -1).replaceAll("''", "'");
}}
{
  let depth = 0;
  const enter = () => {
    if (++depth > options.maxDepth) error(`at most ${options.maxDepth} levels`);
    return true;
  };
  const leave = (value) => {
    depth--;
    return value;
  };
}

Filter = _ expression:Or _ { return expression; }

Or = first:And rest:(_ OR _ next:And { return next; })* { return join('or', first, rest); }

And = first:Equality rest:(_ AND _ next:Equality { return next; })* { return join('and', first, rest); }

Equality = first:Comparison rest:(_ tail:EqualityTail { return tail; })* { return chain(first, rest); }

EqualityTail
  = operator:("=" / "<>") _ right:Comparison { return (left) => ({ kind: 'compare', at: left.at, operator, left, right }); }
  / IS _ not:Not NULL { return (of) => ({ kind: 'isNull', at: of.at, not, of }); }

Comparison = first:Unary rest:(_ tail:ComparisonTail { return tail; })* { return chain(first, rest); }

ComparisonTail
  = operator:$(">=" / ">" / "<=" / "<" !">") _ right:Unary {
      return (left) => ({ kind: 'compare', at: left.at, operator, left, right });
    }
  / not:Not BETWEEN _ low:Unary _ AND _ high:Unary {
      return (of) => ({ kind: 'between', at: of.at, not, of, low, high });
    }
  / not:Not IN _ "(" _ first:Text rest:(_ "," _ text:Text { return text; })* _ ")" {
      return (of) => ({ kind: 'in', at: of.at, not, of, texts: [first, ...rest] });
    }
  / not:Not operator:Search _ search:Text {
      return (of) => ({ kind: 'search', at: of.at, not, operator, of, search });
    }

Search = CONTAINS { return 'contains'; } / STARTSWITH { return 'startsWith'; } / ENDSWITH { return 'endsWith'; }

// Unary "+" has no effect, and "NOT" binds more tightly than a comparison.
Unary
  = "+" &{ return enter(); } _ of:Unary { return leave(of); }
  / at:At "-" &{ return enter(); } _ of:Unary { return leave({ kind: 'negate', at, of }); }
  / at:At NOT &{ return enter(); } _ of:Unary { return leave({ kind: 'not', at, of }); }
  / Primary

Primary
  = at:At value:Constant { return { kind: 'constant', at, value }; }
  / at:At name:Name { return { kind: 'property', at, name }; }
  / "(" &{ return enter(); } _ of:Or _ ")" { return leave(of); }

Constant
  = Text
  / Number
  / TRUE { return true; }
  / FALSE { return false; }
  / NULL { return null; }

Text "text in single quotes" = text:$("'" ("''" / [^'])* "'") { return unquote(text); }

Number "number"
  = text:$([0-9]+ "." [0-9]* Exponent? / "." [0-9]+ Exponent? / [0-9]+ Exponent) !NameCharacter { return Number(text); }
  / text:$("0" / [1-9] [0-9]*) "l"i? !NameCharacter { return text.length > 15 ? BigInt(text) : Number(text); }

Exponent = "e"i [+-]? [0-9]+

Name "property" = !(Keyword) name:$([a-z_$]i [a-z0-9_$]i*) { return name; }

NameCharacter = [a-z0-9_$]i

Keyword = NOT / AND / OR / BETWEEN / IN / TRUE / FALSE / NULL / IS / CONTAINS / STARTSWITH / ENDSWITH

Not = not:(NOT _)? { return not !== null; }

NOT "NOT" = "not"i !NameCharacter
AND "AND" = "and"i !NameCharacter
OR "OR" = "or"i !NameCharacter
BETWEEN "BETWEEN" = "between"i !NameCharacter
IN "IN" = "in"i !NameCharacter
TRUE "TRUE" = "true"i !NameCharacter
FALSE "FALSE" = "false"i !NameCharacter
NULL "NULL" = "null"i !NameCharacter
IS "IS" = "is"i !NameCharacter
CONTAINS "CONTAINS" = "contains"i !NameCharacter
STARTSWITH "STARTSWITH" = "startswith"i !NameCharacter
ENDSWITH "ENDSWITH" = "endswith"i !NameCharacter

At = "" { return offset(); }

_ "space" = ([ \t\n\r\f] / "--" [^\n\r]* ([\n\r] / !.) / "/*" (!"*/" .)* "*/")*
