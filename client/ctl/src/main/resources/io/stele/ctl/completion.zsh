#compdef stelectl
# Tab completion for stelectl in zsh. To install it, see: stelectl help completion

_stelectl() {
    local line
    local -a lines choices
    lines=(${(f)"$(${~words[1]} __complete "${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)"})
    compset -P '-[^=]#='
    if [[ $lines[1] == :files ]]; then
        _files
        return
    fi
    for line in $lines; do
        choices+=("${${line/$'\t'/:}%:}")
    done
    _describe stelectl choices
}

# As a file in $fpath, this script is the body of the function.
if [[ $funcstack[1] == _stelectl ]]; then
    _stelectl "$@"
else
    compdef _stelectl stelectl
fi
