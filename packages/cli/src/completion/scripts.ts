/**
 * The scripts that `rollcall completion` prints. Each passes the line up to the cursor to
 * `rollcall __complete`, so that it stays correct after an upgrade.
 *
 * The first line of the answer is `words` or `files`. Each further line is a word, a tab and a
 * description; for bash, only the quoted text to insert. The scripts never evaluate a word, since any
 * client of the registry can choose it.
 *
 * @module
 */

export const COMPLETE = '__complete'

export const SCRIPTS = {
  // Bash replaces only the text after the last ":", "=" or open quote, which it passes as $2.
  bash: `_rollcall() {
  local line kind
  COMPREPLY=()
  {
    IFS= read -r kind
    while IFS= read -r line; do COMPREPLY+=("$line"); done
  } < <(rollcall ${COMPLETE} -- "\${COMP_LINE:0:COMP_POINT}" "$2" 2>/dev/null)
  if [[ $kind == files ]]; then compopt -o default; fi
  if [[ \${COMPREPLY[0]} == */ ]]; then compopt -o nospace; fi
}
complete -F _rollcall rollcall`,

  zsh: `#compdef rollcall
_rollcall() {
  local -a answer whole partial
  local line word
  answer=("\${(@f)$(rollcall ${COMPLETE} -- "\${words[1,CURRENT]}" 2>/dev/null)}")
  if [[ $answer[1] == files ]]; then
    compset -P '--[a-z-]##='
    _files
    return
  fi
  for line in "\${(@)answer[2,-1]}"; do
    word=\${line%%$'\\t'*}
    if [[ $word == */ ]]; then
      partial+=("$word")
    else
      word=\${\${word//\\\\/\\\\\\\\}//:/\\\\:}
      whole+=("\${\${:-$word:\${line#*$'\\t'}}%:}")
    fi
  done
  compadd -S '' -a partial
  _describe rollcall whole
}
if [[ $funcstack[1] == _rollcall ]]; then _rollcall; else compdef _rollcall rollcall; fi`,

  fish: `function __rollcall_complete
    set -l answer (rollcall ${COMPLETE} -- (commandline --current-process --cut-at-cursor | string collect) 2>/dev/null)
    if test "$answer[1]" = files
        __fish_complete_path (commandline --current-token --cut-at-cursor)
    else if set -q answer[2]
        printf '%s\\n' $answer[2..-1]
    end
end
complete --command rollcall --erase
complete --command rollcall --no-files --arguments '(__rollcall_complete)'`,
} as const
