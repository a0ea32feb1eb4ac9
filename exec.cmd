@rem The scripts of package.json start with exec, which the shell of Windows lacks.
@%*
