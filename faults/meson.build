subdir('plan')
subdir('nemesis')
subdir('on_sim')
